import { barePrograms } from '../clients/bare-programs.ts';
import { loopback, regions } from '../failover/networks.ts';
import { failoverName } from '../failover/report.ts';
import { services } from '../office/activations.ts';
import { slowestCheckout } from '../peak-load/failover.ts';
import { plans } from '../plans.ts';
import { contenders } from './charts.ts';
import { freezes } from './freezes-table.ts';
import { hosting, hostingFailover } from './hosting-tables.ts';
import { table, withPart } from './markdown.ts';
import { cell, comparedCells, ratioCell } from './noise.ts';
import { originText, systemText } from './origin.ts';
import { shownNumber } from './report.ts';
import { figure, finiteRowOf, type RowQuery, type Run, rowOf } from './run.ts';

const languages = Object.keys(barePrograms);

/** Each table by the name of its markers, with the parts of the benchmark that it shows. */
const tables = {
  throughput: { render: throughput, parts: ['throughput'] },
  failover: { render: failover, parts: ['kills', 'regions', 'handovers'] },
  freezes: { render: freezes, parts: ['freezes'] },
  'peak-load': { render: peakLoad, parts: ['peak-load'] },
  memory: { render: memory, parts: ['idle'] },
  grants: { render: grants, parts: ['grants'] },
  clients: { render: clients, parts: ['clients'] },
  workers: { render: workers, parts: ['workers'] },
  ledger: { render: ledger, parts: ['ledger'] },
  office: { render: office, parts: ['office'] },
  service: { render: service, parts: ['activations'] },
  hosting: { render: hosting, parts: ['hosting'] },
  'hosting-failover': { render: hostingFailover, parts: ['hosting-failover'] },
};

/** Replaces the generated parts of docs/internals/benchmarks.md. Throws if the page lacks their markers. */
export function withTables(page: string, run: Run): string {
  return Object.entries(tables).reduce(
    (text, [name, { render, parts }]) => withPart(text, name, `${render(run)}\n\n${originText(run, parts)}`),
    withPart(page, 'origin', systemText(run)),
  );
}

/** The cells of figures that a reader will compare with each other. */
const compared = (run: Run, queries: readonly RowQuery[]): string[] =>
  comparedCells(queries.map((query) => rowOf(run, query)));

/** The rows of a table, from its columns. */
const rowsFrom = (names: readonly string[], ...columns: readonly (readonly string[])[]): string[][] =>
  names.map((name, at) => [name, ...columns.map((column) => column[at] ?? '')]);

function throughput(run: Run): string {
  const columns = {
    '1 client: median latency': { what: 'p50', clients: 1 },
    '64 clients: commands': { what: 'commands', clients: 64 },
    '64 clients: p99 latency': { what: 'p99', clients: 64 },
  };
  const cells = Object.values(columns).map((column) =>
    compared(
      run,
      Object.values(contenders).map((contender) => ({ ...contender, ...column })),
    ),
  );
  return table(['', ...Object.keys(columns)], rowsFrom(Object.keys(contenders), ...cells));
}

function failover(run: Run): string {
  const faults = [
    ['kills', '`kill -9`'],
    ['freezes', 'frozen leader'],
  ] as const;
  const rows = faults.flatMap(([fault, label]) =>
    [loopback, regions].map((network) => {
      const what = failoverName(fault, network);
      const row = (query: Omit<RowQuery, 'what'>) => rowOf(run, { what, ...query });
      const [own, etcd] = [row({ transport: 'tls' }), row({ of: 'etcd' })];
      const name = `${label}, ${network.name}`;
      // This row would only compare unequal timeouts, and the table of frozen leaders has the fair comparison.
      if (fault === 'freezes' && network === loopback) return [name, cell(own), 'see below', ''];
      const times = comparedCells([own, etcd]);
      return [name, ...times, (own.median / etcd.median).toFixed(2)];
    }),
  );
  const handover = rowOf(run, { what: 'planned handover, longest wait', transport: 'tls' });
  return table(
    ['Wait', 'lic', 'etcd', 'lic ÷ etcd'],
    [...rows, ['planned handover, loopback', cell(handover), '', '']],
  );
}

function peakLoad(run: Run): string {
  const query = (what: string): RowQuery => ({ what: `peak load: ${what}`, transport: 'tls' });
  const time = (what: string): string => cell(finiteRowOf(run, query(what)));
  const { clients = 0 } = rowOf(run, { what: 'peak load: lost seats' });
  return table(
    [
      'Clients over TLS',
      'the slowest new checkout',
      'all seats resumed after',
      'lost seats',
      'CPU time of both servers',
    ],
    [
      [
        shownNumber(clients),
        cell(finiteRowOf(run, { what: slowestCheckout })),
        time('kill -9 → all seats resumed'),
        figure(run, query('lost seats')),
        time('CPU time of two servers'),
      ],
    ],
  );
}

function memory(run: Run): string {
  const what = 'memory of an idle client';
  const { clients = 0 } = rowOf(run, { what });
  return table(
    [`With ${shownNumber(clients)} clients`, 'TLS', 'tcp', 'ws'],
    [
      [
        'memory for each client',
        ...compared(
          run,
          ['tls', 'tcp', 'ws'].map((transport) => ({ what, transport })),
        ),
      ],
    ],
  );
}

function grants(run: Run): string {
  const [snapshot, restart] = [{ what: 'snapshot, with sessions' }, { what: 'power cut → next checkout' }];
  return table(
    ['Held grants', 'snapshot size', 'from a power cut to the next checkout'],
    [[shownNumber(rowOf(run, snapshot).grants ?? 0), figure(run, snapshot), cell(rowOf(run, restart))]],
  );
}

function clients(run: Run): string {
  const seat = (language: string): RowQuery => ({ what: `a seat ÷ a bare handshake in ${language}` });
  return table(
    ['', 'CPU time of a seat ÷ that of a bare handshake', 'wake-ups of an idle client for each heartbeat'],
    rowsFrom(
      languages,
      languages.map((of) => ratioCell(rowOf(run, seat(of)))),
      compared(
        run,
        languages.map((of) => ({ what: 'wake-ups for each heartbeat', of })),
      ),
    ),
  );
}

function workers(run: Run): string {
  const what = 'seats of many workers';
  const failures = (of: string): string => figure(run, { what: `failed checkouts of many workers in ${of}` });
  return table(
    ['', 'seats', 'failed checkouts'],
    rowsFrom(
      languages,
      compared(
        run,
        languages.map((of) => ({ what, of })),
      ),
      languages.map(failures),
    ),
  );
}

function ledger(run: Run): string {
  const counts = plans[run.plan].ledger.grants;
  const cells = (...whats: readonly string[]): string[] =>
    compared(
      run,
      whats.flatMap((what) => counts.map((grants) => ({ of: 'ledger', what, grants }))),
    );
  const commands = ['commands without a policy', 'commands with the policy'];
  const pauses = ['pause to check the policy', 'pause to apply the policy'];
  // The rates are compared across both columns.
  const rates = cells(...commands);
  const columns = [rates.slice(0, counts.length), rates.slice(counts.length), ...pauses.map((what) => cells(what))];
  return table(['Held grants', ...commands, ...pauses], rowsFrom(counts.map(shownNumber), ...columns));
}

const officeSize = (run: Run): string => `${shownNumber(plans[run.plan].office.customers)} customers`;

function office(run: Run): string {
  const size = officeSize(run);
  const cost = (what: string, quantity: string): string =>
    cell(rowOf(run, { of: 'office', what: `${what}, ${size}: ${quantity}` }));
  return table(
    [`With ${size}`, 'CPU time', 'peak memory', 'CPU time ÷ that with 50 customers'],
    [
      ...['a look-up', 'an add-on', 'a first order'].map((what) => [
        what,
        cost(what, 'CPU time'),
        cost(what, 'memory'),
        ratioCell(rowOf(run, { what: `${what}, ${size} ÷ 50: CPU time` })),
      ]),
      [
        'a listing of all',
        cost('lic customers', 'CPU time'),
        cell(rowOf(run, { what: `lic customers, ${size}: memory` })),
        '',
      ],
    ],
  );
}

function service(run: Run): string {
  const size = officeSize(run);
  const row = (name: string, what: string): string[] => [
    name,
    ...compared(
      run,
      Object.values(services).map((of) => ({ of, what: `${what}, ${size}` })),
    ),
  ];
  return table(
    ['', 'directory', 'PostgreSQL'],
    [
      ...['sales', 'activations', 'refreshes'].map((name) =>
        row(`100 ${name}`, `100 ${name} at once: the last answer`),
      ),
      row('peak memory', 'peak memory'),
    ],
  );
}
