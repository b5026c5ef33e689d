import { dirname } from 'node:path';
import { hasSharedLog } from '@lic/common/src/config/consensus-config.ts';
import { usageDirectory } from '@lic/common/src/config/data-paths.ts';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { plain, print, printError, style } from '@lic/common/src/output/print.ts';
import { prepareDirectory, serviceOf } from '@lic/common/src/system/services/standard-place.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { runtime } from '@lic/runtime';
import { consequencesHeading, consequencesOf } from '../../backup/consequences.ts';
import { fillDataDirectory } from '../../backup/fill-data-directory.ts';
import { planRestore } from '../../backup/plan-restore.ts';
import { backupFacts, outcomeOf, printBackup, readBackup, warnOfDamage } from '../../backup/read-backup.ts';
import { rollbackAfterRestore } from '../../backup/restore-rollback.ts';
import { lockDataDirectory } from '../../daemon/data-lock.ts';
import { withOtherMachineAdvice } from '../../site/other-machine.ts';
import { startCommand } from '../../site/start-command.ts';
import { newInstanceAdvice, printWarning, sharedLogAdvice } from './stay-stopped.ts';

/** Options of `lic restore`. */
export interface RestoreOptions {
  readonly config?: string;
  readonly check?: boolean;
  readonly yes?: boolean;
  readonly json?: boolean;
}

/**
 * `lic restore FILE`: fills the data directory of a stopped server from a backup. Without `--yes` it only prints the
 * consequences.
 */
export async function restore(file: string, options: RestoreOptions): Promise<number> {
  const { yes = false, json = false } = options;
  if (options.check === true) return checkBackup(file, json);
  if (options.config === undefined)
    throw usageError("Specify the server's configuration with -c FILE, or use --check to only verify the backup.");
  const config = await readServerConfig(options.config);
  const backup = await readBackup(file);
  const path = options.config;
  const plan = await planRestore(backup, config).catch(async (error: unknown) => {
    throw await withOtherMachineAdvice(error, path, config);
  });
  const facts = backupFacts(backup);
  const consequences = consequencesOf(backup, plan, runtime.now());
  const rollback = rollbackAfterRestore(backup, plan.license, config);
  if (yes) prepareDirectory(dirname(path));
  using _lock = yes ? await lockDataDirectory(config.data) : undefined;
  const { setAside } = yes ? await fillDataDirectory(config, { file, backup, plan }) : { setAside: [] };

  const next = startCommand(options.config);
  const advice = hasSharedLog(config)
    ? sharedLogAdvice(plan.silent)
    : newInstanceAdvice({ silent: plan.silent, founder: plan.name, service: serviceOf(options.config) });
  if (json) {
    const outcome = yes ? { ok: true, next, setAside } : { ok: false, code: 'NOT_CONFIRMED' };
    print(
      JSON.stringify({ ...outcome, server: plan.name, ...facts, consequences, rollback: rollback?.text, ...advice }),
    );
  } else {
    print(`${plan.name} ${yes ? 'begins' : 'would begin'} a new triad instance from ${file}:`);
    printBackup(facts);
    print(`\n${consequencesHeading(backup)}`);
    for (const consequence of consequences) print(`  - ${plain(consequence)}`);
    if (rollback !== undefined) print(`\n${style('bold', rollback.text)}`);
    if (setAside.length > 0)
      print(
        `\nUsage records that are damaged or were already in ${usageDirectory(config.data)} are preserved there as:`,
      );
    for (const name of setAside) print(`  ${plain(name)}`);
    if (yes)
      print(
        `\nDo not restore any other server, or both servers would grant the same seats. Start this server first:\n\n  ${next}`,
      );
    printWarning(advice.warning);
    if (!yes) printError('\nNothing has changed. To proceed, rerun the command with --yes.');
  }
  warnOfDamage(facts);
  return yes ? 0 : 2;
}

async function checkBackup(file: string, json: boolean): Promise<number> {
  const facts = backupFacts(await readBackup(file));
  if (json) print(JSON.stringify({ ...outcomeOf(facts), file, ...facts }));
  else {
    const whole =
      facts.usageRecordsGone > 0 ? 'is intact, but older usage records are missing' : 'is complete and intact';
    print(`${file} ${facts.usageDamage === null ? whole : 'has a damaged usage record'}:`);
    printBackup(facts);
  }
  warnOfDamage(facts);
  return facts.usageDamage === null ? 0 : 1;
}
