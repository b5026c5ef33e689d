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
  items: { type: 'string' },
  sites: { type: 'string' },
  'write-docs': { type: 'boolean' },
  render: { type: 'boolean' },
} as const;

/** The parts that docs/internals/benchmarks.md and docs/run/sizing.md show. */
const docsParts = [
  'throughput',
  'kills',
  'regions',
  'handovers',
  'idle',
  'sizing',
  'grants',
  'clients',
  'workers',
  'office',
  'freezes',
  'peak-load',
  'ledger',
  'activations',
  'hosting',
  'hosting-failover',
];

/** Parses the command line. Throws if an option is unknown, or if options exclude each other. */
export function parseOptions(args: readonly string[]) {
  const { values } = parseArgs({ args: [...args], options: benchOptions });
  const { 'write-docs': writesDocs = false, tiny, quick } = values;
  if (writesDocs) assertFitForDocs(values);
  const plan: PlanName = tiny ? 'tiny' : writesDocs ? 'docs' : quick ? 'quick' : 'full';
  return {
    plan,
    writesDocs,
    rendersOnly: values.render ?? false,
    only: values.only ?? (writesDocs ? docsParts.join() : undefined),
    isPartial: values.only !== undefined,
    json: values.json,
    against: values.against,
    clients: values.clients,
    clientBuild: values['client-build'],
    fleet: values.language === undefined ? {} : { language: languageOf(values.language) },
    largeSite: {
      ...(values.items !== undefined && { items: new RegExp(values.items) }),
      ...(values.sites !== undefined && { keptIn: values.sites }),
    },
    hosting: {
      ...(values.customers !== undefined && { customers: countOf('customers', values.customers) }),
      ...(values.awake !== undefined && { awake: countOf('awake', values.awake) }),
      ...(values.lease !== undefined && { leaseSeconds: countOf('lease', values.lease) }),
    },
  };
}

function assertFitForDocs(values: { readonly only?: string | undefined }): void {
  // A trial's figures must not join those of a real run.
  const allowed = ['write-docs', 'json', values.only === undefined ? 'tiny' : 'only'];
  const other = Object.keys(values).find((name) => !allowed.includes(name));
  if (other !== undefined)
    throw new Error(`--write-docs measures what the docs describe, so it can't be combined with --${other}`);
  const unshown = values.only?.split(',').find((part) => !docsParts.includes(part));
  if (unshown !== undefined) throw new Error(`the docs show no part ${unshown}: they show ${docsParts.join()}`);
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

/** The parts that `--only` names, or all, by their names. Throws if a name is unknown. */
export function choose<Part>(parts: Readonly<Record<string, Part>>, only?: string): ReadonlyMap<string, Part> {
  const entries = (only?.split(',') ?? Object.keys(parts)).map((name) => {
    const part = parts[name];
    if (part === undefined) throw new Error(`no part ${name}: there are ${Object.keys(parts).join()}`);
    return [name, part] as const;
  });
  return new Map(entries);
}
