// The pods of one second of the lesson, each filled as high as its load, and the traffic that flows to them.

import { useEffect } from 'preact/hooks'

import type { Autoscaler, Run, Workload } from '../api'
import { Icon } from '../parts/Icon'
import { entryAt } from '../paths'
import { focus, scene, shows } from '../state'
import { clock, percent } from '../words'
import { play, playhead, stop } from './playback'

/** The first step plays by itself, but only once. */
let hasPlayed = matchMedia('(prefers-reduced-motion: reduce)').matches

export function PodRow({ run, scaler, load }: { run: Run; scaler: Autoscaler; load: Workload }) {
  useEffect(() => {
    if (scene.peek().step === 1 && !hasPlayed) play(run.seconds)
    hasPlayed = true
    return stop
  }, [run])
  const second = Math.min(run.seconds, focus.value ?? 0)
  const index = Math.floor(second / run.step_seconds)
  const { ready = 0, existing = 0 } = entryAt(load.pods, second) ?? {}
  const cores = (load.demand_milli['cpu']?.[index] ?? 0) / 1000
  const used = scaler.utilization_percent[index] ?? 0
  const isPlaying = playhead.value !== null
  return (
    <div class={isPlaying ? 'pod-row playing' : 'pod-row'}>
      <button type="button" class="small" onClick={isPlaying ? stop : () => play(run.seconds)}>
        <Icon name={isPlaying ? 'stop' : 'play'} />
        {isPlaying ? 'Stop' : 'Play'}
      </button>
      <p>
        Traffic at {clock(second)}
        <b>{cores.toFixed(1)} cores</b>
      </p>
      <svg class="flow" aria-hidden="true">
        <line x1="6" x2="100%" y1="50%" y2="50%" stroke-width={2 + 2.5 * cores} />
      </svg>
      <ul aria-label={`Pods at ${clock(second)}`}>
        {Array.from({ length: existing }, (_, pod) =>
          pod < ready ? (
            <li key={pod} class={used > 100 ? 'full' : ''}>
              <i style={{ height: `${Math.min(100, used)}%` }} />
              {/* Rounded down, as the autoscaler does. */}
              <b>{percent(Math.floor(used))}</b>
            </li>
          ) : (
            <li key={pod} class="starting">
              {shows('metrics') ? 'counts as 0%' : 'starting'}
            </li>
          ),
        )}
      </ul>
    </div>
  )
}
