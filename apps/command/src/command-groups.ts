/** The commands of `lic` by task, in the order of the help. Each has a summary that fits a line of 80 columns. */
export const commandGroups = {
  'Trying it out': {
    triad: 'run three servers on this machine; --demo adds a sample site',
  },
  Seats: {
    status: 'show the servers, the seats and who holds them',
    checkout: 'check out seats and hold them until interrupted',
    run: 'run any program while holding a seat',
    borrow: 'borrow seats for offline use, or list borrowed seats',
    return: 'return borrowed seats',
    consume: 'consume units of a metered feature',
    book: 'book seats, then run a job that uses them',
    agent: 'hold seats on behalf of short-lived programs',
    slurm: 'book seats for Slurm jobs before the jobs start',
    lmstat: "emulate FlexNet's lmstat for schedulers and monitors",
  },
  'Running servers': {
    setup: 'set up and start a server with a license key',
    identity: "generate or show this server's key and host id",
    init: "create and validate a server's configuration file",
    schema: 'print a JSON Schema for editors and validators',
    serve: 'run one license server from its configuration file',
    service: 'install and remove the Windows service',
    form: 'form a triad without waiting for the third server',
    site: "run several vendors' license servers on the same machines",
    drain: 'prevent a server from being the leader during maintenance',
    undrain: 'let a drained server become the leader again',
    transfer: 'transfer leadership to another server',
    backup: 'back up the running servers to one file',
    alerts: 'test webhook and e-mail alerts',
    admin: 'show, add and remove administrators',
    login: 'sign in through your identity provider',
    logout: 'sign out of the session started by `lic login`',
  },
  'Licenses and policy': {
    request: 'write a license request to send to the vendor',
    inspect: 'show and verify license files',
    activate: 'activate this machine with a license key',
    install: 'install a license file on this machine',
    license: 'add, pull, list, save and remove the active licenses',
    reload: 'replace all active licenses',
    policy: 'show, check and change the seat allocation policy',
    directory: 'show and sync groups from LDAP or Active Directory',
    name: 'list or reassign named-user seats',
    user: 'issue, list and remove personal keys for hosted seats',
    import: "convert FlexNet's license and options files",
  },
  Reports: {
    console: 'open the console in a browser',
    report: 'report usage and costs, and suggest seats to buy or cancel',
    statement: 'write or check a monthly usage statement for the vendor',
  },
  'When something breaks': {
    explain: 'explain a denial, or predict the result of a checkout',
    remove: 'free the seats held by a session, user or host',
    revoke: 'revoke grants by id',
    acknowledge: 'acknowledge a notice for everyone',
    time: "show the servers' clocks, or confirm a clock jump",
    repair: 'resync a server whose log is damaged',
    recover: 'resume service on one server after losing the other two',
    restore: 'restore a server from a backup after a total data loss',
  },
  'For vendors': {
    keygen: "generate a vendor's key pair",
    sign: 'create a signed license file from a terms file',
    office: 'manage your sales database and activation service',
    sell: 'record a sale, and print its license key',
    issue: "issue a trial, a renewal, or a customer's license file",
    customers: 'list customers, their products and expiry dates',
    hosting: 'host license servers for your customers',
    'test-server': "run a server for a product's tests",
  },
} as const;

type Groups = typeof commandGroups;
type CommandName = { [Heading in keyof Groups]: keyof Groups[Heading] }[keyof Groups];

/** The commands that most people need. They have fewer headings, so that the help fits a terminal of 24 lines. */
export const commonCommands: Readonly<Record<string, readonly CommandName[]>> = {
  'Getting started': ['triad', 'checkout', 'run', 'status'],
  'For administrators': ['setup', 'serve', 'license', 'policy', 'console', 'report', 'explain'],
  'For vendors': ['keygen', 'office', 'sell', 'issue'],
};
