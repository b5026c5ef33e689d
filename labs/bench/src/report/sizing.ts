import { table, withPart } from './markdown.ts';
import { shownNumber } from './report.ts';
import { type RowQuery, type Run, rowOf } from './run.ts';

/** The name of each cost in docs/run/sizing.md, with its unit and its meaning. */
const meanings = [
  ['server', 'MB', 'peak memory of a server without clients'],
  ['idle', 'ms', 'CPU time per second of a server without clients'],
  ['client', 'kB', 'memory for each connected client'],
  ['heartbeat', 'ms', 'CPU time per second for each client, at the default lease'],
  ['command', 'ms', 'CPU time for each checkout and for each checkin, under load'],
  ['log', 'bytes', 'disk space for each command, until the log is compacted'],
  ['usage', 'bytes', 'disk space for each command in the usage record, which is kept'],
  ['snapshot', 'bytes', 'disk space for each held grant'],
] as const;

export type Costs = Readonly<Record<(typeof meanings)[number][0], number>>;

/** The example sites: people, and the operations of each in an hour. */
const sites = [
  [100, 20],
  [2_000, 20],
  [15_000, 20],
  [300, 1_200],
  [1_500, 1_200],
] as const;

const hoursPerDay = 8;
const host = { gigabytes: 64, cores: 16 } as const;
const customers = 100_000;

/** The costs that a run has measured. They have two significant digits, since no two runs agree on more. */
export function costsOf(run: Run): Costs {
  const rounded = (value: number): number => Number(value.toPrecision(2));
  const median = (query: RowQuery): number => rowOf(run, query).median;
  const overTls = (what: string): number => rounded(median({ what, transport: 'tls' }));
  return {
    server: overTls('memory of a server without clients'),
    idle: overTls('CPU time of a server without clients'),
    client: overTls('memory of an idle client'),
    heartbeat: overTls('CPU time for an idle client'),
    command: rounded(1_000 / median({ what: 'commands', clients: 64, transport: 'tls' })),
    log: overTls('log for each command'),
    usage: overTls('usage record for each command'),
    snapshot: rounded(median({ what: 'snapshot, with sessions' })),
  };
}

/** Replaces the generated parts of docs/run/sizing.md. Throws if the page lacks their markers. */
export function withSizing(page: string, costs: Costs): string {
  const parts = { costs: costTable, sites: siteTable, hosting: hostingTable };
  return Object.entries(parts).reduce((text, [name, render]) => withPart(text, name, render(costs)), page);
}

const whole = (value: number): string => shownNumber(Math.round(value));

function costTable(costs: Costs): string {
  return table(
    ['Name', 'Cost', 'Of what'],
    meanings.map(([name, unit, meaning]) => [`\`${name}\``, `${shownNumber(costs[name])} ${unit}`, meaning]),
  );
}

function siteTable({ server, idle, client, heartbeat, command, usage }: Costs): string {
  return table(
    ['People', 'operations an hour', 'commands/s', 'CPU', 'memory', `usage record in ${hoursPerDay} hours`],
    sites.map(([people, operations]) => {
      const commandsPerHour = people * operations * 2;
      const cpuMs = idle + (commandsPerHour / 3_600) * command + people * heartbeat;
      return [
        ...[people, operations, commandsPerHour / 3_600].map(whole),
        `${whole(cpuMs / 10)} %`,
        `${whole(server + (people * client) / 1_000)} MB`,
        `${whole((commandsPerHour * hoursPerDay * usage) / 1e6)} MB`,
      ];
    }),
  );
}

function hostingTable({ server, idle }: Costs): string {
  const room = Math.floor((1_000 * Math.min(host.gigabytes / server, host.cores / idle)) / 2);
  return table(
    [
      `Idle servers on half of ${host.gigabytes} GB and ${host.cores} cores`,
      `machines for ${whole(customers)} customers with three servers each`,
      'with one server each',
    ],
    [[room, Math.ceil((3 * customers) / room), Math.ceil(customers / room)].map(whole)],
  );
}
