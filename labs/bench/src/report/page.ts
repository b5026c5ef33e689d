import { barePrograms } from '../clients/bare-programs.ts';
import { loopback, regions } from '../failover/networks.ts';
import { failoverName } from '../failover/report.ts';
import { services } from '../office/activations.ts';
import { plans } from '../plans.ts';
import { contenders } from './charts.ts';
import { table, withPart } from './markdown.ts';
import { shownNumber, shownSpread } from './report.ts';
import { figure, type RowQuery, type Run, rowOf } from './run.ts';

const languages = Object.keys(barePrograms);

/** Replaces the generated parts of docs/internals/benchmarks.md. Throws if the page lacks their markers. */
export function withTables(page: string, run: Run): string {
  const parts = {
    origin,
    throughput,
    failover,
    'peak-load': peakLoad,
    memory,
    grants,
    clients,
    workers,
    ledger,
    office,
    service,
  };
  return Object.entries(parts).reduce((text, [name, render]) => withPart(text, name, render(run)), page);
}

function origin({ commit, failoverCommit, serviceCommit, plan, machine, tlsGroup }: Run): string {
  const { processors, model, memoryGiB, kernel, node, etcd } = machine;
  const parts = Object.entries({ 'kills and freezes': failoverCommit, 'the service': serviceCommit });
  const commits = parts.flatMap(([part, one]) => (one === undefined ? [] : `${part}: ${one}`));
  const later = commits.length === 0 ? '' : ` (${commits.join('; ')})`;
  const text = `Commit ${commit}${later}, on ${processors} CPUs (${model}) with ${memoryGiB} GiB, Linux ${kernel}, Node ${node} and etcd ${etcd}.\nTLS negotiated the key exchange group ${tlsGroup}.`;
  return plan === 'tiny' ? `**This is a trial run with \`--tiny\`: its figures mean nothing.** ${text}` : text;
}

function throughput(run: Run): string {
  const columns = {
    '1 client: median latency': { what: 'p50', clients: 1 },
    '64 clients: commands': { what: 'commands', clients: 64 },
    '64 clients: p99 latency': { what: 'p99', clients: 64 },
  };
  return table(
    ['', ...Object.keys(columns)],
    Object.entries(contenders).map(([name, contender]) => [
      name,
      ...Object.values(columns).map((column) => figure(run, { ...contender, ...column })),
    ]),
  );
}

function failover(run: Run): string {
  const release = run.rows.find(({ of }) => of.startsWith('lic '))?.of ?? 'the newest release';
  const faults = [
    ['kills', '`kill -9`'],
    ['freezes', 'frozen leader'],
  ] as const;
  const rows = faults.flatMap(([fault, label]) =>
    [loopback, regions].map((network) => {
      const what = failoverName(fault, network);
      const row = (query: Omit<RowQuery, 'what'>) => rowOf(run, { what, ...query });
      const [own, etcd] = [row({ transport: 'tls' }), row({ of: 'etcd' })];
      const times = [own, row({ of: release }), etcd].map((one) => shownSpread(one, 'ms'));
      return [`${label}, ${network.name}`, ...times, (own.median / etcd.median).toFixed(2)];
    }),
  );
  const handover = rowOf(run, { what: 'planned handover, longest wait', transport: 'tls' });
  return table(
    ['Wait: median (range)', 'lic', release, 'etcd', 'lic ÷ etcd'],
    [...rows, ['planned handover, loopback', shownSpread(handover, 'ms'), '', '', '']],
  );
}

function peakLoad(run: Run): string {
  const whats = ['kill -9 → all seats resumed', 'lost seats', 'CPU time of two servers'].map(
    (what) => `peak load: ${what}`,
  );
  const { clients = 0 } = rowOf(run, { what: 'peak load: lost seats' });
  return table(
    ['Clients over TLS', 'all seats resumed after', 'lost seats', 'CPU time of both servers'],
    [[shownNumber(clients), ...whats.map((what) => figure(run, { what, transport: 'tls' }))]],
  );
}

function memory(run: Run): string {
  const what = 'memory of an idle client';
  const { clients = 0 } = rowOf(run, { what });
  return table(
    [`With ${shownNumber(clients)} clients`, 'TLS', 'tcp', 'ws'],
    [['memory for each client', ...['tls', 'tcp', 'ws'].map((transport) => figure(run, { what, transport }))]],
  );
}

function grants(run: Run): string {
  const [snapshot, restart] = [{ what: 'snapshot, with sessions' }, { what: 'power cut → next checkout' }];
  return table(
    ['Held grants', 'snapshot size', 'from a power cut to the next checkout'],
    [[shownNumber(rowOf(run, snapshot).grants ?? 0), figure(run, snapshot), figure(run, restart)]],
  );
}

function clients(run: Run): string {
  const seat = (language: string): RowQuery => ({ what: `a seat ÷ a bare handshake in ${language}` });
  return table(
    ['', 'CPU time of a seat ÷ that of a bare handshake', 'wake-ups of an idle client for each heartbeat'],
    languages.map((of) => [of, figure(run, seat(of)), figure(run, { what: 'wake-ups for each heartbeat', of })]),
  );
}

function workers(run: Run): string {
  const what = 'seats of many workers';
  const failures = (of: string): string => figure(run, { what: `failed checkouts of many workers in ${of}` });
  return table(
    ['', 'seats', 'failed checkouts'],
    languages.map((of) => [of, figure(run, { what, of }), failures(of)]),
  );
}

function ledger(run: Run): string {
  const whats = [
    'commands without a policy',
    'commands with the policy',
    'pause to check the policy',
    'pause to apply the policy',
  ];
  return table(
    ['Held grants', ...whats],
    plans[run.plan].ledgerGrants.map((count) => [
      shownNumber(count),
      ...whats.map((what) => figure(run, { of: 'ledger', what, grants: count })),
    ]),
  );
}

const officeSize = (run: Run): string => `${shownNumber(plans[run.plan].office.customers)} customers`;

function office(run: Run): string {
  const size = officeSize(run);
  const cost = (what: string, quantity: string): string =>
    figure(run, { of: 'office', what: `${what}, ${size}: ${quantity}` });
  return table(
    [`With ${size}`, 'CPU time', 'peak memory', 'CPU time ÷ that with 50 customers'],
    [
      ...['a look-up', 'an add-on', 'a first order'].map((what) => [
        what,
        cost(what, 'CPU time'),
        cost(what, 'memory'),
        figure(run, { what: `${what}, ${size} ÷ 50: CPU time` }),
      ]),
      [
        'a listing of all',
        cost('lic customers', 'CPU time'),
        figure(run, { what: `lic customers, ${size}: memory` }),
        '',
      ],
    ],
  );
}

function service(run: Run): string {
  const size = officeSize(run);
  const row = (name: string, what: string): string[] => [
    name,
    ...Object.values(services).map((of) => figure(run, { of, what: `${what}, ${size}` })),
  ];
  return table(
    ['', '0.5.0, directory', 'directory', 'PostgreSQL'],
    [
      ...['sales', 'activations', 'refreshes'].map((name) =>
        row(`100 ${name}`, `100 ${name} at once: the last answer`),
      ),
      row('peak memory', 'peak memory'),
    ],
  );
}
