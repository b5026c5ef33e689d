// A program that plays cases on a machine of its own. search.ts starts it in new namespaces.
import { json } from 'node:stream/consumers';
import { errorMessage } from '@lic/interfaces';
import { Trace } from '../runner/trace.ts';
import { introduceService } from './activation/network.ts';
import { Desk } from './desk.ts';
import { caseOf, jobSchema } from './job.ts';
import { Machine } from './machine/machine.ts';
import { Processes } from './machine/processes.ts';

/** Longer than a client waits for a locked store. */
const timeoutMs = 120_000;

const { imports, commands, ids, isVerbose } = jobSchema.parse(await json(process.stdin));
const machine = new Machine(imports);
await introduceService(machine);
const processes = new Processes(machine, commands);

const problemOf = (work: Promise<unknown>): Promise<string | undefined> =>
  work.then(
    () => undefined,
    (error: unknown) => [errorMessage(error), ...processes.drivers.flatMap((one) => one.errorOutput || [])].join('\n'),
  );

for (const [at, id] of ids.entries()) {
  const played = caseOf(id);
  const trace = new Trace(timeoutMs, (line) => isVerbose && console.error(line));
  const desk = new Desk(played, { machine, processes, trace });
  await machine.reset(played.vendor);
  const problems = [await problemOf(played.play(desk)), await problemOf(desk.finish())];
  if (problems[1] !== undefined) await processes.killAll();
  if (at === ids.length - 1) problems.push(await problemOf(Promise.all(processes.drivers.map((one) => one.end()))));
  // Unlike the console, this ends the worker if the search was killed.
  process.stdout.write(`${JSON.stringify({ id, verdict: desk.verdict, problem: problems.find(Boolean) })}\n`);
}
