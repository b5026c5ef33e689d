import { plain, print, printError, style } from '@lic/common/src/output/print.ts';
import { type AdminOptions, administer, administering, reportingRefusals } from '@lic/common/src/remote/admin.ts';
import { connect, describeFailure } from '@lic/common/src/remote/requests.ts';
import { type KnownServer, resolveAccess, resolveServers } from '@lic/common/src/remote/server-list.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { LicError } from '@lic/interfaces';
import { nextStepLines, printNextSteps } from './next-steps.ts';

/** Options of `lic repair`. */
export interface RepairOptions extends AdminOptions {
  /** A server of the instance to join. */
  readonly join?: string;
  readonly yes?: boolean;
}

/** `lic repair SERVER --join OTHER`: without `--yes` it only prints what the server would give up. */
export function rejoin(server: string | undefined, join: string, options: RepairOptions): Promise<number> {
  if (server === undefined)
    throw usageError(`Specify the server whose data will be discarded: lic repair SERVER --join ${join}`);
  return reportingRefusals(options, async () => {
    const asked = await addressesOf(server, options);
    const request = { verb: 'rejoin', server, join } as const;
    if (options.yes === true) return administer(asked, request, options, printNextSteps);
    return administering(
      options,
      async (ask) => {
        const { message, result } = await ask({ ...request, dryRun: true });
        if (options.json === true) print(JSON.stringify({ ok: false, code: 'NOT_CONFIRMED', message, ...result }));
        printError(style('bold', plain(message), process.stderr));
        const lines: unknown = result['lines'];
        if (Array.isArray(lines)) for (const line of lines) printError(plain(String(line)));
        for (const line of nextStepLines(result, 'After the rejoin:')) printError(line);
        printError('To proceed, rerun the command with --yes.');
        return 2;
      },
      asked,
    );
  });
}

/** The listed addresses at which this server answers. No other server could pass the request on to it. */
async function addressesOf(server: string, options: AdminOptions): Promise<readonly KnownServer[]> {
  const listed = await resolveServers(options);
  const access = await resolveAccess(options);
  const answers = await Promise.all(
    listed.map(async (known) => {
      try {
        await using connection = await connect(known, access);
        const { name, rank } = connection.welcome.server;
        return { known, isNamed: server === name || server === String(rank), text: `${name} answers` };
      } catch (error) {
        return { known, isNamed: false, text: describeFailure(error) };
      }
    }),
  );
  const found = answers.filter(({ isNamed }) => isNamed).map(({ known }) => known);
  if (found.length > 0) return found;
  const lines = [
    `No server named ${server} responded. The server must be running and must receive this command directly: run the command on that machine, or pass its address with --servers.`,
    ...answers.map(({ known, text }) => `  ${known.address}: ${text}`),
  ];
  throw new LicError('REPAIR_NOT_POSSIBLE', lines.join('\n'), { details: { server, reason: 'NOT_THIS_SERVER' } });
}
