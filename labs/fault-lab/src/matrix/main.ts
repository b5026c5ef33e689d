/**
 * `npm run matrix`: one scenario on every combination of engine, transport and security, with real servers on this
 * machine. labs/fault-lab/README.md describes the scenario.
 */
import { parseArgs, styleText } from 'node:util';
import { whyNoLocalCluster } from '@lic/consensus-etcd/internal';
import { errorMessage } from '@lic/interfaces';
import { type Cell, cells, cellsWith } from './cells.ts';
import { type Outcome, play } from './scenario.ts';

const { values, positionals: words } = parseArgs({ allowPositionals: true, options: { json: { type: 'boolean' } } });
const isJson = values.json === true;

/** How a cell ended, as `--json` prints it. */
type Result = { readonly cell: string; readonly seconds: number } & (
  | ({ readonly result: 'passed' } & Outcome)
  | { readonly result: 'failed' | 'skipped'; readonly reason: string }
);

async function resultOf(cell: Cell): Promise<Result> {
  const startedMs = performance.now();
  const base = () => ({ cell: cell.name, seconds: Math.round((performance.now() - startedMs) / 100) / 10 });
  const missing = cell.engine === 'etcd' ? whyNoLocalCluster() : undefined;
  if (missing !== undefined) return { ...base(), result: 'skipped', reason: missing };
  try {
    const outcome = await play(cell);
    return { ...base(), result: 'passed', ...outcome };
  } catch (error) {
    return { ...base(), result: 'failed', reason: errorMessage(error) };
  }
}

function lineOf(result: Result): string {
  const name = result.cell.padEnd(14);
  if (result.result !== 'passed') {
    return `${name}  ${styleText(result.result === 'failed' ? 'red' : 'yellow', result.result)}  ${result.reason}`;
  }
  const { operations, failoverMs, restartMs, stateHash, seconds } = result;
  const cells = [
    styleText('green', 'passed'),
    `${String(operations).padStart(5)} operations`,
    `failover in ${shown(failoverMs)}`,
    `restarted in ${shown(restartMs)}`,
    `state ${stateHash.slice(0, 8)}`,
    styleText('dim', `${seconds.toFixed(0).padStart(3)} s`),
  ];
  return [name, ...cells].join('  ');
}

const shown = (ms: number): string => `${(ms / 1_000).toFixed(2).padStart(5)} s`;

const chosen = cellsWith(words);
if (chosen.length === 0) {
  const names = cells.map(({ name }) => `  ${name}`).join('\n');
  console.error(`No cell has all of these words in its name: ${words.join(' ')}. There are:\n${names}`);
  process.exitCode = 2;
}
// The cells run one after the other, because they share the machine.
const results: Result[] = [];
for (const cell of chosen) {
  const result = await resultOf(cell);
  results.push(result);
  console.log(isJson ? JSON.stringify(result) : lineOf(result));
}
if (results.some(({ result }) => result === 'failed')) process.exitCode = 1;
