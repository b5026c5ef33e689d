import type { NoticeSeverity } from './values.ts';

/** The defaults of all notices of one code. A notice may have another severity, or more exact advice. */
export interface NoticeCodeEntry {
  readonly severity: NoticeSeverity;
  readonly meaning: string;
  readonly advice: string;
  /**
   * Set if the notice's id, text and advice never have the name of a user, host, group or project, or a client's
   * address. Without this, callers without a role see only the meaning and the advice of the code.
   */
  readonly isPublic?: true;
}

const renew = 'Load a new license with `lic license add FILE`.';

/**
 * Every notice of a report. The table in docs/reference/notices.md is generated from it. Each command in an advice needs
 * a test in labs/e2e/src/advice.
 */
export const noticeCodes = {
  NO_QUORUM: {
    severity: 'critical',
    isPublic: true,
    meaning: 'The asked server knows of no server in control. It grants nothing new.',
    advice: 'Start the missing servers, or repair the network between them.',
  },
  CHECKOUTS_CLOSED: {
    severity: 'info',
    isPublic: true,
    meaning:
      'After forming or a recovery, a feature is closed until all grants that the servers may not know have expired. The text says when each feature opens.',
    advice: 'No action is needed. Sessions that the servers know keep their seats.',
  },
  SERVER_LOST: {
    severity: 'warning',
    isPublic: true,
    meaning:
      'A server does not answer the others. Text and advice follow the reason: a refused connection, a timeout, a refused certificate, a name that does not resolve or leads to the wrong server, or a slow answer.',
    advice: 'Start it, or repair the network to it. It catches up by itself.',
  },
  SERVER_TROUBLE: {
    severity: 'warning',
    isPublic: true,
    meaning: 'A server is running but is out of service. The text says why.',
    advice: 'Read the log of that server, and see "Troubleshooting and recovery" in the manual.',
  },
  SERVER_JOINING: {
    severity: 'info',
    isPublic: true,
    meaning: 'A new, emptied or just started server has no vote yet.',
    advice: 'Wait until it has caught up, and stop no other server meanwhile.',
  },
  SERVER_BEHIND: {
    severity: 'warning',
    isPublic: true,
    meaning:
      'A stand-by is more than 1 000 log entries behind the server in control, or has acknowledged no entry of its term.',
    advice: 'Stop no other server until it has caught up. If it does not, check its CPU, its disk and its network.',
  },
  LINK_DOWN: {
    severity: 'warning',
    isPublic: true,
    meaning: 'Two servers run, but have no link. They could not elect one of them if the third one failed.',
    advice: 'Repair the network between the two, and let the firewall pass their connections in both directions.',
  },
  LINK_SLOW: {
    severity: 'warning',
    isPublic: true,
    meaning: 'Round trips between two servers take so long that a failover could outlast the 10 s of a checkout.',
    advice: 'Relieve the network between the two, or move one of them closer.',
  },
  LARGE_MESSAGES_LOST: {
    severity: 'warning',
    isPublic: true,
    meaning: "Small messages between two servers arrive, but large ones don't. Each large message stalls their link.",
    advice:
      'Lower the MTU of both machines to that of the network between them, or let the firewalls pass ICMP "fragmentation needed" and "packet too big".',
  },
  SERVER_PAUSING: {
    severity: 'warning',
    isPublic: true,
    meaning: "A server's process stands still again and again, which causes elections and delays a failover.",
    advice: 'Give it more CPU time and memory: check its CPU quota, swapping, and the load of its host.',
  },
  FREQUENT_ELECTIONS: {
    severity: 'warning',
    isPublic: true,
    meaning:
      'Five or more unplanned elections have followed each other for at least a minute, less than 5 minutes apart. Each restarts the reclaim timeout, so vanished clients may keep their seats. The notice ends 5 minutes after the last one.',
    advice:
      'Fix the cause that the notice names. Until then, run `lic remove --host HOST` for a client that has vanished: its seats are free after one reclaim timeout, even if the elections continue.',
  },
  CERTIFICATE_REFUSED: {
    severity: 'warning',
    isPublic: true,
    meaning:
      "A server's links are older than a fault of its certificate. The other servers refuse new connections to it.",
    advice:
      'Correct its `tls.cert`, or `tls.ca` of the other servers. Run `lic serve --reread -c CONFIG` on each server whose file you have changed.',
  },
  ADDRESS_UNREACHABLE: {
    severity: 'warning',
    isPublic: true,
    meaning: 'A server runs, but takes no connections at an address that clients are given for it.',
    advice:
      'Correct `listen` in its configuration, or its addresses in `servers` on all servers, and restart them. If both are right, check the firewalls.',
  },
  ADDRESS_OUTDATED: {
    severity: 'warning',
    isPublic: true,
    meaning: "A server's configuration still has the address of a machine that was replaced, and gives it to clients.",
    advice: 'Put the new address into `servers` as the notice says, and restart the servers one at a time.',
  },
  LINK_REFUSED: {
    severity: 'warning',
    isPublic: true,
    meaning:
      'Two servers reach each other, and one refuses the other. The severity is `info` if a server with all of its links refuses an unknown key.',
    advice: 'Check that both have the same license, and data directories of the same triad.',
  },
  CLIENTS_RELAYED: {
    severity: 'warning',
    isPublic: true,
    meaning:
      'For 3 minutes or more, clients have reached the server in control only through a stand-by. Clients behind a trusted proxy do not count.',
    advice:
      'If they use a proxy, list it in `trustedProxies`. Otherwise let them reach the port of the server in control.',
  },
  ROLLED_BACK: {
    severity: 'critical',
    isPublic: true,
    meaning: 'All servers run on an older copy of their data. Later grants, borrows and changes are not known.',
    advice:
      'Start any server that is down. If none is, stop all and put the newer data directories back. If those are lost, run `lic recover --rolled-back`.',
  },
  TWO_HISTORIES: {
    severity: 'critical',
    isPublic: true,
    meaning:
      'Servers have committed different entries, because two of them were restored from older copies and ran without the third. Each keeps its data.',
    advice: 'Choose one history with the commands that the notice names. The other one is kept as a copy.',
  },
  NOT_FOLLOWING: {
    severity: 'critical',
    isPublic: true,
    meaning:
      'A server drops the log entries of the server in control, which lacks entries that it has committed. The other two servers were probably restored from older copies.',
    advice: 'Choose one history with the commands that the notice names. The other one is kept as a copy.',
  },
  STATE_DIFFERS: {
    severity: 'critical',
    isPublic: true,
    meaning: 'Servers have different states at the same log index.',
    advice: 'Make sure that all servers run. The server that differs then resyncs automatically.',
  },
  STATE_REFILLED: {
    severity: 'warning',
    isPublic: true,
    meaning: 'Within the last hour a server disagreed with the others, discarded its state and resynced.',
    advice:
      'Check the memory and the disk of its machine. If it happens again, report it with the logs of all servers.',
  },
  IDENTITY_IN_USE: {
    severity: 'critical',
    isPublic: true,
    meaning: 'Two processes use the identity key of one server.',
    advice:
      'Run `lic recover SERVER --keep`, which keeps the process whose address is in `--servers`. Then stop the other process.',
  },
  OTHER_INSTANCE: {
    severity: 'critical',
    isPublic: true,
    meaning: 'Servers of one license run as separate instances, as after a restore or `lic recover` on more than one.',
    advice: 'Choose a server whose data to keep. On each other one, run `lic repair SERVER --join KEPT`.',
  },
  SERVER_REPLACED: {
    severity: 'critical',
    isPublic: true,
    meaning:
      'A pull has shown that the vendor has replaced a running server. It keeps granting seats, but gets no renewals. The usage record has it as an incident.',
    advice:
      'If that is planned, stop the server once its successor serves. Otherwise ask the vendor to undo it, and then run `lic license pull` there.',
  },
  SERVER_NOT_ADMITTED: {
    severity: 'warning',
    isPublic: true,
    meaning: 'A pull has shown that the vendor has accepted a new server, which the triad has not admitted yet.',
    advice:
      'If you expect that machine, run `lic license admit KEY` on one of the remaining servers. Otherwise tell the vendor.',
  },
  DISK_LOW: {
    severity: 'warning',
    isPublic: true,
    meaning: 'The disk of a data directory has less free space than `alerts.diskFreeMiB`.',
    advice: 'Make space, or limit the usage record with `usage.keepDays`.',
  },
  DISK_SLOW: {
    severity: 'warning',
    isPublic: true,
    meaning:
      "A write to a server's disk takes longer than 1 s (4 s with `profile: wan`), or its last ten writes were too slow for a failover. The notice ends once writes are fast again.",
    advice: 'Relieve or replace the disk of its data directory, and stop no other server meanwhile.',
  },
  CONTROL_GIVEN_UP: {
    severity: 'warning',
    isPublic: true,
    meaning: 'Within the last hour a server gave up control, because a write to its disk was too slow.',
    advice: 'Find out what kept the disk busy, such as a backup or a snapshot of the machine, or use a faster disk.',
  },
  DISK_FULL: {
    severity: 'critical',
    isPublic: true,
    meaning: 'A server has no space for its log, so it neither votes nor acknowledges.',
    advice: 'Make space, but delete nothing in the directory `log`. The server continues automatically.',
  },
  COMMITS_STALLED: {
    severity: 'critical',
    isPublic: true,
    meaning:
      'The leader has pending writes, but its consensus engine has committed none for 10 s, so nothing new is granted. The notice ends with the next commit, or when that server stops leading.',
    advice:
      "Check that the disks or the service that hold the log accept writes. If they do, restart that server, and report the fault to the consensus engine's author.",
  },
  LOG_FILES_LOST: {
    severity: 'critical',
    isPublic: true,
    meaning:
      "Files of a running server's log were removed, moved or replaced. It keeps serving, but a restart may lose its data.",
    advice:
      'Stop no server before you have run `lic backup FILE`. If the files were moved, move them back. If the notice stays and two other servers are healthy, restart this one without its directory `log`. Otherwise stop all servers, move each `log` away, run `lic restore FILE -c CONFIG` on one, and start all.',
  },
  LOG_LINES_DROPPED: {
    severity: 'warning',
    isPublic: true,
    meaning: 'A server has recently dropped log lines, because its standard error did not take them. It keeps serving.',
    advice: 'Repair the program that reads its standard error, or make space for its log file.',
  },
  USAGE_NOT_WRITTEN: {
    severity: 'warning',
    isPublic: true,
    meaning: "A server can't write its usage record. Seats are still granted.",
    advice: 'Check the free space, and the owner and permissions of the directory `usage` and its files.',
  },
  USAGE_INCOMPLETE: {
    severity: 'info',
    isPublic: true,
    meaning: 'A server fetches a part of the usage record from the others.',
    advice: 'Keep the other servers running until it is complete.',
  },
  USAGE_SET_ASIDE: {
    severity: 'warning',
    isPublic: true,
    meaning: 'A server has kept usage records that were damaged, or did not match the log, in files named `aside-…`.',
    advice: 'Run `lic report verify`, check the disk, and then move those files out of the directory `usage`.',
  },
  USAGE_LOST: {
    severity: 'warning',
    isPublic: true,
    meaning: 'Usage records are missing or damaged on all servers.',
    advice:
      'Look for them in backups and in files named `aside-…`. Then remove the files `lost-…` from the directory `usage`.',
  },
  USAGE_LIMIT: {
    severity: 'warning',
    meaning:
      'Hosted seats have written more usage records today than their daily limit, so frequent checkouts are slowed until midnight UTC.',
    advice:
      'Stop the program that asks in a loop: the usage report shows who has the most checkouts. If the use is real, ask the vendor for a higher limit.',
  },
  CLOCK_OFF: {
    severity: 'warning',
    isPublic: true,
    meaning: "A server's clock is more than 60 s off the agreed time. It takes control only if no other server can.",
    advice: 'Set its clock, and check its time service (NTP). `lic time` shows all clocks.',
  },
  TIME_LEAP: {
    severity: 'warning',
    isPublic: true,
    meaning: 'The clocks have jumped more than an hour ahead, and license time has not followed.',
    advice: 'Check them with `lic time`. If they are right, run `lic time accept`.',
  },
  FEATURE_ENDING: {
    severity: 'warning',
    isPublic: true,
    meaning:
      'Features expire, or lose some of their seats, within 30 days, 7 days or one day; in a monthly license, within 3 days. It is critical on the last day. A loaded renewal with as many seats ends the notice.',
    advice: renew,
  },
  FEATURE_IN_GRACE: {
    severity: 'critical',
    isPublic: true,
    meaning:
      'Features have expired, and are granted only during their grace period. The severity is `info` if a renewal begins in time.',
    advice: renew,
  },
  FEATURE_ENDED: {
    severity: 'critical',
    isPublic: true,
    meaning:
      'Features have expired. The severity is `info` if a newer version or a suite serves their checkouts, or after 30 days in which other features stay valid.',
    advice: renew,
  },
  SEATS_LAPSED: {
    severity: 'critical',
    isPublic: true,
    meaning: 'The sale of hosted seats has ended. Products get no seat, and administrators can still read reports.',
    advice: 'Ask the vendor to renew the license.',
  },
  FEATURE_GAP: {
    severity: 'warning',
    isPublic: true,
    meaning:
      'Features will have no seats before their next period. It is critical for features that have not begun, unless they are new and begin with the renewal of others.',
    advice: 'Ask the vendor for a license for the days without seats, and load it with `lic license add FILE`.',
  },
  LICENSE_SUPERSEDED: {
    severity: 'critical',
    isPublic: true,
    meaning: 'A license is in force that another one has superseded. The usage record has it as an incident.',
    advice: 'Load its successor with `lic license add FILE`, or ask the vendor for a license with a new id.',
  },
  LICENSE_NOT_LOADED: {
    severity: 'warning',
    isPublic: true,
    meaning: "A server's license file has another license than the one in force, or a pulled file is held back.",
    advice:
      'If it is newer, load it with `lic license add FILE`. Otherwise remove it, or replace it with the one in force.',
  },
  LICENSE_PULL_FAILING: {
    severity: 'warning',
    isPublic: true,
    meaning: "A server's pulls of renewals have failed for about six hours, or for 25 minutes near an expiry.",
    advice: 'On that server, `lic license pull` says why. The next successful pull ends the notice.',
  },
  LICENSE_FILE_INVALID: {
    severity: 'warning',
    isPublic: true,
    meaning: "A server's license file can't be read or verified. The license in the log stays in force.",
    advice: 'Replace the file with that of another server, and check its permissions and `vendorKey`.',
  },
  LICENSE_EXCEEDED: {
    severity: 'warning',
    isPublic: true,
    meaning:
      'More hosted seats are in use than the count and the overdraft allow, as after an add-on has ended. After a day, the newest surplus grants are revoked.',
    advice: 'Close the programs that you can spare, or buy more seats. Borrowed seats last until their borrows end.',
  },
  OVER_RESERVED: {
    severity: 'warning',
    isPublic: true,
    meaning: 'The policy reserves more seats of a feature than are licensed now, overdraft included.',
    advice: 'Lower the reservations in the policy, or add seats.',
  },
  POLICY_STALE: {
    severity: 'warning',
    isPublic: true,
    meaning:
      'Rules of the policy have no effect, because their feature is no longer licensed, has expired, or has no seats that they apply to. Users whom they restricted may now get seats.',
    advice:
      'Unless a renewal restores these features, rewrite or remove the rules. `lic policy check FILE` lists them all, and `lic policy apply FILE` applies the corrected policy.',
  },
  POOL_FULL: {
    severity: 'warning',
    isPublic: true,
    meaning: 'All seats of a feature have been in use for `alerts.poolFullFor`. Only on servers that send alerts.',
    advice: '`lic status` shows who holds it, and `lic report --feature FEATURE` whether more is needed.',
  },
  MANY_DENIALS: {
    severity: 'warning',
    isPublic: true,
    meaning: 'More requests were denied than `alerts.denials` allows. Only on servers that send alerts.',
    advice: '`lic explain CODE` says what helps, and `lic report` what was denied.',
  },
  NO_TLS: {
    severity: 'warning',
    isPublic: true,
    meaning: 'A server listens without TLS on an address that other machines reach.',
    advice: 'Write `tls` and `wss` into `listen`, add `plain: accept`, and restart it.',
  },
  CERTIFICATE_ENDING: {
    severity: 'warning',
    isPublic: true,
    meaning:
      'A certificate expires within 30 days: one in `tls.cert` with its chain, in `consensus.tls.cert`, or in a `ca` file of the configuration. It is critical once one that is certainly needed has expired, or is not valid yet.',
    advice: 'Replace the file, and run `lic serve --reread` on that server.',
  },
  PROXY_REFUSES_CERTIFICATE: {
    severity: 'warning',
    meaning:
      "A proxy in `trustedProxies` keeps refusing a server's certificate, as after a replaced disk or a restore.",
    advice:
      'On that server, `openssl x509 -in DATA/tls.pem` prints the certificate. Add it to those that the proxy trusts, and reload the proxy.',
  },
  WRONG_SECRETS: {
    severity: 'warning',
    meaning: 'Many administrative requests from one address had a wrong key or token.',
    advice: 'Correct the secret that is used there, or block the address.',
  },
  SECRET_SENT: {
    severity: 'info',
    meaning: "An older `lic` has sent an administrator's secret instead of a signature.",
    advice: 'Update lic there, so that it signs its requests instead.',
  },
  ALERTS_FAILING: {
    severity: 'warning',
    isPublic: true,
    meaning: 'A webhook or the mail server does not accept alerts. Sending is retried.',
    advice: '`lic alerts test` says why. Correct `alerts` in its configuration, and run `lic serve --reread`.',
  },
  DIRECTORY_FAILING: {
    severity: 'warning',
    meaning:
      "The directory or one of its groups can't be read, or a server has no `directory`. The last good lists of members stay in force.",
    advice: 'Repair the directory, or correct `directory` in the configuration and run `lic serve --reread`.',
  },
  DIRECTORY_UNCONFIRMED: {
    severity: 'warning',
    meaning:
      'A directory group has vanished, or lost more than half of its members at once. Its previous members stay in force, and new ones get only its exclusions.',
    advice: 'Repair the group in the directory. If the change is intended, run `lic directory sync --confirm GROUP`.',
  },
  DIRECTORY_INCOMPLETE: {
    severity: 'warning',
    meaning:
      'A directory group lists entries that are hidden, deleted, renamed or on another server. Members who can no longer be found keep only its exclusions.',
    advice: '`lic directory show` names the entries. Let the account read them, or take them out of the group.',
  },
  DIRECTORY_GROUP_MISSING: {
    severity: 'info',
    meaning: 'The policy names a directory group that no longer exists, and has no members.',
    advice: 'Remove the group from the policy, or name another directory group.',
  },
  DIRECTORY_UNREAD: {
    severity: 'critical',
    meaning:
      'The members of a directory group are unknown, as after restoring a backup that an older `lic` took. Its exclusions apply to everybody.',
    advice: 'Let the server in control read the directory, or remove the group from the policy.',
  },
  KEYS_EXPIRING: {
    severity: 'warning',
    meaning: 'Personal keys of hosted seats expire within two weeks.',
    advice: 'Replace the keys that are still needed, and have the new ones entered.',
  },
  KEYS_RESTORED: {
    severity: 'warning',
    meaning: 'The vendor has restored hosted seats within two weeks, which may have undone changes of personal keys.',
    advice:
      'Check the list of users, and whether personal keys are required. Repeat recent removals and replacements, and issue missing keys again.',
  },
  TOO_MANY_CLIENTS: {
    severity: 'warning',
    isPublic: true,
    meaning:
      'Hosted seats have nine tenths of the clients that they serve at a time, or have refused one within a day.',
    advice:
      'Close programs that need no seat, or look for one that opens many clients. If all are needed, tell your vendor.',
  },
  OTHER: {
    severity: 'warning',
    meaning: 'A notice from an older server, whose notices have no codes.',
    advice: 'The log of the server has details.',
  },
} as const satisfies Record<string, NoticeCodeEntry>;

export type NoticeCode = keyof typeof noticeCodes;
