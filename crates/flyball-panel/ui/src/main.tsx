// Starts the page.

import { render } from 'preact'

import { App } from './App'
import { followAddress, rememberChanges } from './address'
import type { Preset } from './api'
import { about, ask } from './engine'
import { LESSON_PRESETS } from './lesson/scenarios'
import { readFiles } from './service'
import { busy, hosting, presets, simulateChanges, trouble } from './state'
import { takeToken } from './token'
import './style/base.css'
import './style/picture.css'
import './style/chart.css'
import './style/log.css'
import './style/controls.css'
import './style/lesson.css'
import './style/views.css'

async function start(panel: HTMLElement): Promise<void> {
  try {
    const token = takeToken()
    const [known, host] = await Promise.all([ask<Preset[]>('presets', undefined, { token }), about({ token })])
    presets.value = [...known, ...LESSON_PRESETS]
    hosting.value = host
    await readFiles()
    await followAddress()
    simulateChanges()
    rememberChanges()
  } catch (error) {
    trouble.value = (error as Error).message
    busy.value = false
  }
  panel.replaceChildren()
  render(<App />, panel)
}

const panel = document.getElementById('panel')
if (panel) void start(panel)
