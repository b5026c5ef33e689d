/** The process of a client host. It runs several products until SIGTERM. */
import { openSync, writeSync } from 'node:fs';
import { seededRandom } from '@lic/runtime/internal/virtual';
import type { ClientPlan } from './client-plan.ts';
import { ClientSlot } from './client-slot.ts';
import { HeldWatch } from './held-watch.ts';
import type { Note } from './note.ts';
import { Tally, tallyEveryMs } from './tally.ts';

const plan = JSON.parse(process.argv[2] ?? '') as ClientPlan;
const file = openSync(plan.notes, 'a');
// Writes synchronously, so that a kill loses no note.
const writeLine = (line: object): void => {
  writeSync(file, `${JSON.stringify(line)}\n`);
};
const tally = new Tally();
const write = plan.writes === 'notes' ? writeLine : (note: Note) => tally.add(note);
const watch = new HeldWatch(write);
let calls = plan.firstCall;
const random = seededRandom(plan.seed);
const slots = Array.from({ length: plan.clients }, (_, at) => {
  const name = `${plan.name}/${at + 1}`;
  return new ClientSlot({ name, plan, random: random.fork(name), watch, write, nextCall: () => calls++ });
});
for (const slot of slots) slot.start();
setInterval(() => watch.poll(), plan.workload.pollMs);
if (plan.writes === 'tallies') setInterval(() => writeLine(tally.take()), tallyEveryMs);
process.once('SIGTERM', () => {
  void Promise.all(slots.map((slot) => slot.stop())).then(() => {
    watch.poll();
    if (plan.writes === 'tallies') writeLine(tally.take());
    process.exit(0);
  });
});
