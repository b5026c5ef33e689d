import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import type { ClientUnderTest } from './clients/client-under-test.ts';
import { javascriptClient } from './clients/javascript.ts';
import { readRegistration, registeredClients } from './clients/registration.ts';
import { differential, differentialUsage } from './differential/command.ts';
import { printable, progressLine, summary } from './report.ts';
import { runSuite, timeoutMsDefault } from './runner/run-suite.ts';
import type { Scenario } from './runner/scenario.ts';
import { hostedScenarios } from './scenarios/hosted/scenarios.ts';
import { scenarios as otherScenarios } from './scenarios/scenarios.ts';

const scenarios = [...otherScenarios, ...hostedScenarios];

const usage = `Usage: npm run conformance -- [CLIENT…] [OPTIONS]

  CLIENT             javascript, a directory in clients/, or the path of a conformance.json (default: all of this repository)
  --only TEXT        play only the scenarios whose name contains TEXT (repeatable)
  --except TEXT      leave out those whose name contains TEXT, such as "hosted seats" (repeatable)
  --list             list the scenarios, and play none
  --verbose          show every line of the drivers and fake servers
  --timeout SECONDS  how long a scenario waits for each step (default: ${timeoutMsDefault / 1000})

${differentialUsage}`;

const options = {
  only: { type: 'string', multiple: true },
  except: { type: 'string', multiple: true },
  list: { type: 'boolean' },
  verbose: { type: 'boolean' },
  timeout: { type: 'string', default: String(timeoutMsDefault / 1000) },
  help: { type: 'boolean' },
} as const;

type Print = (text: string) => void;

/** `npm run conformance`. Resolves to 0 if all that was played has passed, to 2 for wrong usage, and otherwise to 1. */
export async function conformance(args: readonly string[], print: Print): Promise<number> {
  try {
    const isDifferential = args[0] === 'differential' && !args.includes('--help');
    return await (isDifferential ? differential(args.slice(1), print) : run(args, print));
  } catch (error) {
    if (!/^(INVALID_ARGUMENT|ERR_PARSE_ARGS)/.test(errorCode(error))) throw error;
    print(`${errorMessage(error)}\n\n${usage}`);
    return 2;
  }
}

async function run(args: readonly string[], print: Print): Promise<number> {
  const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
  const leftOut = chooseScenarios(values.except ?? []);
  const chosen = chooseScenarios(values.only ?? ['']).filter((scenario) => !leftOut.includes(scenario));
  if (values.help === true || values.list === true) {
    print(values.help === true ? usage : chosen.map(({ name }) => name).join('\n'));
    return 0;
  }
  const timeoutMs = Math.round(Number(values.timeout) * 1000);
  if (!(timeoutMs >= 1_000 && timeoutMs <= 600_000)) throw invalid('--timeout must be from 1 to 600 seconds.');
  await using directory = await TemporaryDirectory.make();
  const javascript = javascriptClient(directory.path);
  const known = [javascript, ...registeredClients()];
  const clients = positionals.length === 0 ? known : [...new Set(positionals)].map((name) => chooseClient(name, known));
  if (clients.includes(javascript)) await outputOf(['npm', 'run', 'bundle'], inRepository('.'));
  const results = await runSuite({
    clients,
    scenarios: chosen,
    timeoutMs,
    onResults: (ended) => print(progressLine(ended)),
    ...(values.verbose === true && { onLine: (line, { name }) => print(`${name}: ${printable(line)}`) }),
  });
  print(`\n${summary(clients, results)}`);
  const outcomes = new Set(results.map(({ outcome }) => outcome));
  return outcomes.has('passed') && !outcomes.has('failed') ? 0 : 1;
}

function chooseScenarios(texts: readonly string[]): readonly Scenario[] {
  const matches = ({ name }: Scenario, text: string): boolean => name.toLowerCase().includes(text.toLowerCase());
  const unknown = texts.find((text) => !scenarios.some((scenario) => matches(scenario, text)));
  if (unknown !== undefined) throw invalid(`No scenario has "${unknown}" in its name. --list shows the names.`);
  return scenarios.filter((scenario) => texts.some((text) => matches(scenario, text)));
}

function chooseClient(name: string, known: readonly ClientUnderTest[]): ClientUnderTest {
  const client = known.find(({ id }) => id === name);
  if (client !== undefined) return client;
  // npm runs scripts in the repository's root.
  const path = resolve(process.env['INIT_CWD'] ?? '.', name);
  if (existsSync(path)) return readRegistration(statSync(path).isDirectory() ? join(path, 'conformance.json') : path);
  throw invalid(`"${name}" is neither a file nor one of ${known.map(({ id }) => id).join(', ')}.`);
}

const invalid = (message: string): LicError => new LicError('INVALID_ARGUMENT', message);
