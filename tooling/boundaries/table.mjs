/**
 * The workspace packages that each package may import. Only packages marked "everything" name a concrete transport or
 * consensus engine, and no package imports them.
 *
 * @type {Record<string, readonly string[] | 'everything'>}
 */
export const mayImport = {
  'packages/shared/overload': [],
  'packages/shared/metrics': [],
  // Only for its deprecated aliases: see `deprecatedAliases`.
  'packages/interfaces': ['packages/shared/overload'],
  'packages/shared/runtime': ['packages/interfaces'],
  'packages/core': ['packages/interfaces'],
  'packages/consensus': ['packages/interfaces', 'packages/shared/replication', 'packages/shared/runtime'],
  'packages/consensus-etcd': ['packages/interfaces', 'packages/shared/replication', 'packages/shared/runtime'],
  'packages/integrations/directory-ldap': ['packages/interfaces'],
  'packages/integrations/oidc': ['packages/interfaces', 'packages/shared/sockets', 'packages/shared/runtime'],
  'packages/shared/replication': ['packages/interfaces', 'packages/shared/runtime'],
  'packages/shared/sockets': ['packages/interfaces', 'packages/shared/overload', 'packages/shared/runtime'],
  'packages/transport-tcp': ['packages/interfaces', 'packages/shared/sockets'],
  'packages/transport-ws': [
    'packages/interfaces',
    'packages/shared/overload',
    'packages/shared/sockets',
    'packages/shared/runtime',
  ],
  'packages/test-tools/testkit': ['packages/interfaces'],
  'packages/protocol': ['packages/interfaces', 'packages/core'],
  'packages/client': [
    'packages/interfaces',
    'packages/protocol',
    'packages/core',
    'packages/shared/runtime',
    'packages/shared/sockets',
  ],
  'packages/shared/usage': ['packages/interfaces', 'packages/protocol', 'packages/core'],
  'packages/integrations/flexnet': ['packages/interfaces', 'packages/protocol', 'packages/core'],
  'packages/vendor-side/vendor-office': [
    'packages/interfaces',
    'packages/shared/overload',
    'packages/core',
    'packages/shared/runtime',
    'packages/shared/metrics',
  ],
  'packages/vendor-side/hosting': [
    'packages/shared/usage',
    'packages/core',
    'packages/interfaces',
    'packages/shared/overload',
    'packages/protocol',
    'packages/shared/replication',
    'packages/shared/runtime',
    'packages/server-app',
    'packages/shared/metrics',
  ],
  'packages/shared/postgres': ['packages/interfaces', 'packages/shared/runtime'],
  'packages/vendor-side/hosting-postgres': [
    'packages/vendor-side/hosting',
    'packages/interfaces',
    'packages/shared/postgres',
    'packages/shared/runtime',
  ],
  'packages/vendor-side/office-postgres': [
    'packages/interfaces',
    'packages/shared/postgres',
    'packages/shared/runtime',
    'packages/vendor-side/vendor-office',
  ],
  'packages/server-app': [
    'packages/interfaces',
    'packages/shared/overload',
    'packages/protocol',
    'packages/core',
    'packages/shared/runtime',
    'packages/shared/usage',
  ],
  'packages/integrations/http-api': [
    'packages/interfaces',
    'packages/shared/overload',
    'packages/protocol',
    'packages/core',
    'packages/shared/runtime',
  ],
  'packages/test-tools/simulator': 'everything',
  'apps/console': [
    'packages/interfaces',
    'packages/core',
    'packages/protocol',
    'packages/integrations/http-api',
    'packages/shared/runtime',
  ],
  'apps/server': 'everything',
  'labs/support': [
    'packages/client',
    'packages/core',
    'packages/protocol',
    'packages/transport-tcp',
    'packages/transport-ws',
  ],
  'labs/bench': [
    'apps/server',
    'labs/support',
    'packages/client',
    'packages/consensus',
    'packages/consensus-etcd',
    'packages/core',
    'packages/interfaces',
    'packages/protocol',
    'packages/server-app',
    'packages/shared/runtime',
    'packages/transport-tcp',
    'packages/transport-ws',
  ],
  'labs/conformance': [
    'apps/server',
    'labs/support',
    'packages/client',
    'packages/core',
    'packages/vendor-side/hosting',
    'packages/interfaces',
    'packages/protocol',
    'packages/shared/runtime',
    'packages/test-tools/testkit',
    'packages/transport-tcp',
    'packages/vendor-side/vendor-office',
  ],
  'labs/e2e': [
    'apps/console',
    'apps/server',
    'labs/support',
    'packages/client',
    'packages/consensus',
    'packages/consensus-etcd',
    'packages/core',
    'packages/interfaces',
    'packages/vendor-side/office-postgres',
    'packages/shared/overload',
    'packages/protocol',
    'packages/shared/runtime',
    'packages/test-tools/simulator',
    'packages/shared/sockets',
    'packages/test-tools/testkit',
    'packages/transport-tcp',
    'packages/transport-ws',
    'packages/shared/usage',
    'packages/vendor-side/vendor-office',
  ],
  'labs/fault-lab': [
    'apps/server',
    'labs/support',
    'packages/client',
    'packages/consensus',
    'packages/consensus-etcd',
    'packages/core',
    'packages/interfaces',
    'packages/protocol',
    'packages/shared/runtime',
    'packages/server-app',
    'packages/test-tools/simulator',
    'packages/test-tools/testkit',
    'packages/transport-tcp',
    'packages/transport-ws',
  ],
  'labs/soak': [
    'apps/server',
    'labs/bench',
    'labs/fault-lab',
    'labs/support',
    'packages/client',
    'packages/consensus',
    'packages/core',
    'packages/interfaces',
    'packages/test-tools/testkit',
  ],
  'examples/browser-compare': ['packages/client', 'packages/transport-ws'],
  'examples/compare-service': ['packages/client', 'packages/transport-tcp', 'packages/transport-ws'],
  'examples/postgres-consensus': ['packages/interfaces', 'packages/shared/replication'],
  'examples/shop': [],
  'examples/unix-transport': ['packages/interfaces'],
};

/**
 * The import order of the subdirectories of a directory, lowest layer first. A subdirectory may import only lower
 * layers; this includes type imports, and excludes tests. A layer is one subdirectory, or an array of subdirectories
 * that don't import each other. `'.'` stands for the files directly in the directory, which are the highest layer
 * unless they are listed. A subdirectory that is not listed is an error.
 *
 * @type {Record<string, readonly (string | readonly string[])[]>}
 */
export const importOrder = {
  'packages/core/src/ledger': [
    ['collections', 'contract'],
    'commands',
    'state',
    ['pools', 'sessions'],
    'policy',
    'denials',
    'bookings',
    ['checkout', 'meters'],
    'borrows',
    'terms',
    ['apply', 'snapshot'],
    'queries',
  ],
  'apps/server/src': [
    ['files', 'output'],
    'system',
    'keys',
    'config',
    ['remote', 'daemon', 'test-server'],
    ['jobs', 'site'],
    'cli',
  ],
  'apps/server/src/cli': [
    'hosting',
    ['admin', 'licenses', 'office', 'servers', 'status'],
    ['seats', 'reports', 'console'],
    'definitions',
  ],
  'apps/server/src/daemon': [['alerts', 'logging', 'metrics']],
  'apps/server/src/jobs': ['seats', ['agent', 'run'], 'slurm'],
  'apps/server/src/site': ['backup', 'setup', ['triad', 'vendors'], ['demo', 'by-key']],
  'packages/vendor-side/hosting/src': ['storage', 'reports', 'customer', 'process'],
  'packages/integrations/flexnet/src': ['conversion', 'license', 'options', 'status'],
  'packages/vendor-side/vendor-office/src': [
    'causes',
    'journal',
    'store',
    'store-suite',
    'directory',
    'input',
    'issuing',
    'customers',
    'statements',
    'office',
    'lifecycle',
    'sales',
    'copy',
    'lookup',
    'servers',
    'hosting',
    'shop',
    'import',
    'staff',
    'staff-page',
    'service',
  ],
  'packages/shared/usage/src': [
    'records',
    'tracking',
    'figures',
    ['summary', 'csv'],
    ['statement', 'renewal'],
    'queries',
    'node',
  ],
  'packages/server-app/src': [
    'edge',
    'options',
    'cluster',
    'usage',
    'sessions',
    'observe',
    'admin',
    'hosted',
    'lifecycle',
  ],
  'packages/server-app/src/edge': ['.', 'clients', 'relay'],
  'packages/server-app/src/cluster': [
    'peers',
    ['roster', 'clock', 'license', 'forming'],
    'replica',
    ['leadership', 'rivals'],
    'members',
  ],
  'packages/server-app/src/sessions': ['table', ['holds', 'queue'], 'crashes', 'requests', ['replies', 'borrows']],
  'packages/server-app/src/observe': ['watchers', ['status', 'alerts', 'metrics']],
  'packages/server-app/src/admin': [
    'policy',
    ['access', 'audit', 'backup', 'directory'],
    'verbs',
    ['queries', 'recovery', 'sign-in'],
  ],
  'packages/server-app/src/lifecycle': [['log-backend', 'routing'], 'composition'],
};

/** The only file of the contracts that may import something: the names that 0.1.0 exported from them. */
export const deprecatedAliases = 'packages/interfaces/src/deprecated/overload.ts';

/** Tests may also import the compliance suites, the real runtime and the labs' test support. */
export const testsMayImport = ['packages/test-tools/testkit', 'packages/shared/runtime', 'labs/support'];

/** Tests of an example may import every published package, and the labs' test support, which starts databases. */
export const testsOfExamplesMayImport = [
  ...Object.keys(mayImport).filter(
    (directory) => !/^(examples|labs)\//.test(directory) && directory !== 'packages/test-tools/simulator',
  ),
  'labs/support',
];

/** Packages that also run in a browser: only their files `node.ts` and directories `node/` may import `node:`. */
export const browserPackages = [
  'packages/interfaces',
  'packages/shared/overload',
  'packages/shared/runtime',
  'packages/core',
  'packages/protocol',
  'packages/client',
  'packages/shared/sockets',
  'packages/transport-ws',
  'packages/shared/usage',
];

/**
 * Tests and test support: `x.test.ts`, `x.test.fixture.ts`, and the directories `testing` and `e2e`. They are
 * not published, and follow the import rules for tests.
 */
export const testFile = '[.]test[.]|/(testing|e2e)/';
export const testFileGlobs = ['**/*.test.ts', '**/*.test.*.ts', '**/testing/**', '**/e2e/**'];
