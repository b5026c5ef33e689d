import { plain, print, printTable, style } from '@lic/common/src/output/print.ts';
import { type AdminOptions, administering } from '@lic/common/src/remote/admin.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { parseBySchema } from '@lic/core/internal';
import type { AdminRequest } from '@lic/protocol';
import { type VerbResult, verbResults } from '@lic/protocol/internal/api';

type Report = VerbResult<'directoryShow'>;

/** `lic directory show`: exit code 1 if the last sync has a problem with a group. */
export function showDirectory(options: AdminOptions): Promise<number> {
  return run({ verb: 'directoryShow' }, options);
}

/** `lic directory sync`: waits for the end of the sync, and exits like {@link showDirectory}. */
export function syncDirectory(options: AdminOptions & { readonly confirm?: string[] }): Promise<number> {
  const { confirm: groups } = options;
  return run(groups === undefined ? { verb: 'directorySync' } : { verb: 'directoryConfirm', groups }, options);
}

function run(request: AdminRequest, options: AdminOptions): Promise<number> {
  return administering(options, async (ask) => {
    let answer = await ask(request);
    // The server waits some seconds for a running sync before it answers.
    while (answer.result['isRunning'] === true) answer = await ask({ verb: 'directoryShow' });
    const report = parseBySchema(verbResults.directoryShow, answer.result);
    const code = problemOf(report);
    if (options.json === true)
      print(JSON.stringify({ ok: code === undefined, code, message: answer.message, ...report }));
    else {
      print(plain(answer.message));
      showGroups(report);
    }
    return code === undefined ? 0 : 1;
  });
}

function problemOf({ failure, groups }: Report): string | undefined {
  if (failure !== undefined || groups.some(({ state }) => state === 'failed')) return 'DIRECTORY_FAILED';
  return groups.some(({ state }) => state === 'unconfirmed') ? 'NOT_CONFIRMED' : undefined;
}

function showGroups({ groups }: Report): void {
  if (groups.length === 0) return;
  print('');
  printTable(
    ['GROUP', 'MEMBERS', 'JOINED', 'LEFT', 'STATE', 'DIRECTORY GROUP'],
    groups.map(({ name, directory, members, joined, left, state, isIncomplete }) => [
      plain(name),
      ...[members, joined, left].map(String),
      state === 'current' || state === 'stored' ? state : style('red', isIncomplete === true ? 'incomplete' : state),
      plain(directory),
    ]),
  );
  const troubled = groups.filter(({ problem }) => problem !== undefined);
  if (troubled.length > 0) print('');
  for (const { name, problem } of troubled) print(plain(`${name}: ${problem}`));
  const unconfirmed = troubled.filter(({ state }) => state === 'unconfirmed');
  if (unconfirmed.length > 0)
    print(`If the directory change is intentional, accept it by running ${confirmation(unconfirmed)}.`);
  const incomplete = troubled.filter(({ isIncomplete }) => isIncomplete === true);
  if (incomplete.length > 0)
    print(
      `Give the directory account read access to the members who can't be found, or remove those members from the group. If you instead run ${confirmation(incomplete)}, the policy will no longer exclude those users.`,
    );
}

function confirmation(groups: Report['groups']): string {
  return plain(`\`lic directory sync --confirm ${groups.map(({ name }) => quoted(name)).join(' ')}\``);
}
