// The values of the charts as a table, for those who can't see them or would rather read.

import type { Autoscaler, Run, Workload } from '../api'
import { clock, cores, loadName, short } from '../words'
import { entryAt } from '../paths'

const ROWS_MAX = 400

export function AsTable({ run, scaler, load }: { run: Run; scaler: Autoscaler; load: Workload }) {
  const name = loadName(load, scaler)
  const heads = [
    'Time',
    'Traffic',
    'Requested by ready pods',
    'Usage',
    'With metrics',
    'Starting',
    'Pending',
    'Recommended',
    'Spare',
  ]
  return (
    <details class="as-table">
      <summary>The chart as a table</summary>
      <div class="scroll" tabIndex={0} role="region" aria-label="The chart as a table">
        <table>
          <thead>
            <tr>
              {heads.map((head) => (
                <th key={head} scope="col">
                  {head}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {scaler.syncs.slice(0, ROWS_MAX).map((sync) => {
              const pods = entryAt(load.pods, sync.at)
              const index = Math.floor(sync.at / run.step_seconds)
              const use = scaler.utilization_percent[index]
              const demand = load.demand_milli[name]?.[index]
              const known = pods?.is_unknown ? undefined : pods
              return (
                <tr key={sync.at}>
                  <th scope="row">{clock(sync.at)}</th>
                  <td>{typeof demand === 'number' ? cores(demand) : '–'}</td>
                  <td>{known ? cores(known.capacity_milli[name] ?? 0) : '–'}</td>
                  <td>{use === null || use === undefined ? '–' : `${short(use)}%`}</td>
                  <td>{known?.ready ?? '–'}</td>
                  <td>{known?.starting ?? '–'}</td>
                  <td>{known?.pending ?? '–'}</td>
                  <td>{sync.recommendation ?? '–'}</td>
                  <td>{sync.surplus}</td>
                </tr>
              )
            })}
          </tbody>
        </table>
      </div>
    </details>
  )
}
