import type { ClientUnderTest } from './clients/client-under-test.ts';
import type { Result } from './runner/run-suite.ts';

const lineCharsMax = 260;

/** A line of a driver or server as a terminal can show it: short, and without control characters. */
export function printable(line: string): string {
  const short = line.length > lineCharsMax ? `${line.slice(0, lineCharsMax)}…` : line;
  return short.replaceAll(/\p{Cc}/gu, (char) => JSON.stringify(char).slice(1, -1));
}

/** One line for the results of all clients in one scenario. */
export function progressLine(results: readonly Result[]): string {
  const failed = results.filter(({ outcome }) => outcome === 'failed').map(({ client }) => client.name);
  const name = results[0]?.scenario.name;
  return failed.length === 0 ? `ok      ${name}` : `FAILED  ${name} (${failed.join(', ')})`;
}

/** Why a scenario failed, and what led to it. */
export function explanation({ reason, evidence }: Result): string {
  return [...reason.trimEnd().split('\n'), ...evidence.map((line) => `  ${line}`)].map(printable).join('\n');
}

/** A block for each time that a scenario has started again. */
export function replayNotes({ client, scenario, replays = [] }: Result): string[] {
  return replays.map((reason) => {
    const lines = reason.split('\n').map((line) => `  ${printable(line)}\n`);
    return `${client.name} played "${scenario.name}" again, because the machine stalled\n${lines.join('')}`;
  });
}

/** The replays and the failures, then a line for each client. */
export function summary(clients: readonly ClientUnderTest[], results: readonly Result[]): string {
  const failures = new Map<string, { readonly first: Result; readonly count: number }>();
  for (const result of results.filter(({ outcome }) => outcome === 'failed')) {
    // A driver that fails fails many scenarios for one reason.
    const cause = result.reason.startsWith('The driver') ? result.reason : result.scenario.name;
    const { first = result, count = 0 } = failures.get(`${result.client.name}: ${cause}`) ?? {};
    failures.set(`${result.client.name}: ${cause}`, { first, count: count + 1 });
  }
  const blocks = [...failures.values()].map(({ first, count }) => {
    const title = `${first.client.name} failed "${first.scenario.name}"${count > 1 ? ` and ${count - 1} more` : ''}`;
    return `${title}\n${explanation(first).replaceAll(/^/gm, '  ')}\n`;
  });
  const totals = clients.map((client) => `${client.name}: ${totalOf(results.filter((one) => one.client === client))}`);
  return [...results.flatMap(replayNotes), ...blocks, ...totals].join('\n');
}

function totalOf(results: readonly Result[]): string {
  const having = (outcome: Result['outcome']) => results.filter((result) => result.outcome === outcome);
  const reasons = [...new Set(having('skipped').map(({ reason }) => reason))].join('; ');
  const skipped = reasons === '' ? '' : `, ${having('skipped').length} skipped (${reasons})`;
  return `${having('passed').length} passed, ${having('failed').length} failed${skipped}`;
}
