// The few icons of the page. Each stands beside words, or in a button that has a name.

const OUTLINES = {
  undo: 'M3 6.5h6.5a3.5 3.5 0 0 1 0 7H6M5.8 3.5 2.8 6.5l3 3',
  close: 'm4 4 8 8M12 4l-8 8',
  pin: 'M6 2h4l-.5 4.5L12 9.5H4L6.5 6.5ZM8 9.5V14',
  share: 'M8 10V2M5 4.8 8 2l3 2.8M3 8.5V13.5h10V8.5',
  lock: 'M3.5 7h9v6.5h-9ZM5.5 7V5a2.5 2.5 0 0 1 5 0v2',
  file: 'M4 2h5l3.5 3.5V14H4ZM9 2v3.5h3.5',
  play: 'M4.5 2.8v10.4L13 8Z',
  stop: 'M4 4h8v8H4Z',
  next: 'M3 8h10M9 4l4 4-4 4',
}

export function Icon({ name }: { name: keyof typeof OUTLINES }) {
  return (
    <svg class="glyph" viewBox="0 0 16 16" aria-hidden="true">
      <path d={OUTLINES[name]} />
    </svg>
  )
}
