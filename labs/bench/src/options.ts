import { parseArgs } from 'node:util';
import { type FleetLanguage, fleetLanguages } from './peak-load/fleet.ts';
import type { PlanName } from './plans.ts';

/** The options of `npm run bench`, for `parseArgs`. labs/bench/README.md describes them. */
export const benchOptions = {
  quick: { type: 'boolean' },
  tiny: { type: 'boolean' },
  only: { type: 'string' },
  json: { type: 'string' },
  against: { type: 'string' },
  clients: { type: 'string' },
  'client-build': { type: 'string' },
  language: { type: 'string' },
  customers: { type: 'string' },
  awake: { type: 'string' },
  lease: { type: 'string' },
  'write-docs': { type: 'boolean' },
  render: { type: 'boolean' },
} as const;

/** The parts of the table of failovers, which compares only its own figures and so may have its own run. */
const failoverParts = 'kills,regions';

/** The parts of the tables of frozen leaders, peak load, the ledger, the service and hosted seats: the same holds. */
const separateParts = ['freezes', 'peak-load', 'ledger', 'activations', 'hosting', 'hosting-failover'];

/** The parts that docs/internals/benchmarks.md and docs/operations/sizing.md show. */
const docsParts = `throughput,${failoverParts},handovers,idle,sizing,grants,clients,workers,office,${separateParts.join()}`;

/** Parses the command line. Throws if an option is unknown, or if options exclude each other. */
export function parseOptions(args: readonly string[]) {
  const { values } = parseArgs({ args: [...args], options: benchOptions });
  const { 'write-docs': writesDocs = false, tiny, quick } = values;
  const isOnlySeparate = values.only?.split(',').every((part) => separateParts.includes(part)) ?? false;
  // A trial's figures must not enter a full run.
  const allowed = ['write-docs', 'json', values.only === failoverParts || isOnlySeparate ? 'only' : 'tiny'];
  const other = Object.keys(values).find((name) => !allowed.includes(name));
  if (writesDocs && other !== undefined)
    throw new Error(`--write-docs writes the whole page from one run, so it can't be combined with --${other}`);
  const plan: PlanName = tiny ? 'tiny' : writesDocs ? 'docs' : quick ? 'quick' : 'full';
  return {
    plan,
    writesDocs,
    rendersOnly: values.render ?? false,
    only: values.only ?? (writesDocs ? docsParts : undefined),
    isOnlyFailovers: values.only === failoverParts,
    isOnlySeparate,
    json: values.json,
    against: values.against,
    clients: values.clients,
    clientBuild: values['client-build'],
    fleet: values.language === undefined ? {} : { language: languageOf(values.language) },
    hosting: {
      ...(values.customers !== undefined && { customers: countOf('customers', values.customers) }),
      ...(values.awake !== undefined && { awake: countOf('awake', values.awake) }),
      ...(values.lease !== undefined && { leaseSeconds: countOf('lease', values.lease) }),
    },
  };
}

function languageOf(text: string): FleetLanguage {
  const language = fleetLanguages.find((one) => one === text);
  if (language === undefined) throw new Error(`--language needs ${fleetLanguages.join(' or ')}, not ${text}`);
  return language;
}

function countOf(option: string, text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`--${option} needs a whole number above 0, not ${text}`);
  return Number(text);
}

/** The parts that `--only` names, or all. Throws if a name is unknown. */
export function choose<Part>(parts: Readonly<Record<string, Part>>, only?: string): readonly Part[] {
  return (only?.split(',') ?? Object.keys(parts)).map((name) => {
    const part = parts[name];
    if (part === undefined) throw new Error(`no part ${name}: there are ${Object.keys(parts).join()}`);
    return part;
  });
}
