// The page: its head, and the view that is chosen.

import { useSignalEffect } from '@preact/signals'

import { Head } from './parts/Head'
import { VIEWS, busy, unopened, view } from './state'
import { Experiment } from './views/Experiment'
import { Live } from './views/Live'
import { Service } from './views/Service'
import { Understand } from './views/Understand'
import { Why } from './views/Why'
import { unstored } from './work'

const PARTS = { understand: Understand, why: Why, service: Service, live: Live, experiment: Experiment }

export function App() {
  const Part = PARTS[view.value]
  useSignalEffect(() => {
    document.title = `${VIEWS[view.value]} · Flyball`
    scrollTo(0, 0)
  })
  return (
    <>
      <Head />
      <main aria-busy={busy} data-view={view.value}>
        <div role="alert">
          {unopened.value !== null && <p class="notice">{unopened.value}</p>}
          {(unstored.value.scenes || unstored.value.pasted) && (
            <p class="notice mild">The browser can’t store your text and settings, so a reload loses them.</p>
          )}
        </div>
        <Part />
      </main>
    </>
  )
}
