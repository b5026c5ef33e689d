import { readVersion } from '../../../license/feature-versions.ts';
import { type Period, periodStartMs } from '../../../license/period.ts';
import { applyCommand } from '../../apply/apply-command.ts';
import type { InitializeCommand, LedgerCommand } from '../../commands/commands.ts';
import type { ConsumptionView } from '../../contract/views.ts';
import { refundUnits } from '../../meters/consume-request.ts';
import { newConsumption, unitsUsed, useUnits } from '../../meters/meters.ts';
import { addToMeter, type MeterId, readMeters } from '../../pools/meter-records.ts';
import { LedgerState } from '../../state/ledger-state.ts';
import type { Pool } from '../../state/records.ts';

/** The commands that change license time or the periods of the license. */
const followed: readonly LedgerCommand['kind'][] = ['clock', 'acceptTime', 'resetTime', 'install', 'raiseVersion'];

/**
 * License time for the model: a ledger without clients. The arithmetic of steps, and of the counts that a reset moves
 * between periods, has tests of its own. The model says what follows from it for seats, queues and roles.
 */
export class ModelCalendar {
  readonly state = new LedgerState();
  /** Whether there never was a provisional step or a reset. That long, the model counts by itself. */
  isPlain = true;

  constructor(open: InitializeCommand) {
    applyCommand(this.state, open);
  }

  apply(command: LedgerCommand): void {
    const { state } = this;
    applyCommand(state, followed.includes(command.kind) ? command : { kind: 'tick', at: command.at });
    this.isPlain &&= state.steps.resets === 0 && state.steps.provisional.length === 0;
  }

  /** A deadline that is set now. */
  deadline(untilMs: number): { untilMs: number; readonly serial: number } {
    return { untilMs, serial: this.state.nextSerial() };
  }

  isDue({ untilMs, serial }: { readonly untilMs: number; readonly serial: number }): boolean {
    return this.state.isDue(untilMs, serial);
  }

  consume(id: string, view: ConsumptionView): void {
    const { state } = this;
    const { serial: meter } = useUnits(state, this.#pool(`${view.feature} ${view.version}`)!, view.count);
    const text = JSON.stringify(view);
    const consumption = newConsumption({ serial: state.nextSerial(), id, meter, sinceMs: state.timeMs, text });
    state.add(consumption);
    state.consumptionsById.set(id, consumption);
  }

  refund(id: string): void {
    refundUnits(this.state, id);
  }

  unitsUsed(pool: string): number {
    return unitsUsed(this.state, this.#pool(pool)!);
  }

  count(pool: string, what: 'returns' | 'changes', per: Period, count: number): void {
    addToMeter(this.state, this.#meter(pool, what, per), count);
  }

  counted(pool: string, what: 'returns' | 'changes', per: Period): number {
    const [featureName = '', version = ''] = pool.split(' ');
    const found = this.#pool(pool) ?? ({ featureName, version: readVersion(version)! } as Pool);
    return readMeters(this.state, found, this.#meter(pool, what, per));
  }

  #pool(key: string): Pool | undefined {
    return this.state.licensed.find(({ featureName, version }) => `${featureName} ${version.text}` === key);
  }

  #meter(pool: string, what: string, per: Period): MeterId {
    const [name, version = ''] = pool.split(' ');
    const startMs = periodStartMs(per, this.state.timeMs);
    return { featureName: `${name}/${what}`, version: readVersion(version)!, per, startMs };
  }
}
