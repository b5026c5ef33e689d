import { plain, print, printTable, style } from '@lic/common/src/output/print.ts';
import { reloadPreviewSchema, timelineChangeSchema } from '@lic/protocol/internal/api';
import { plural } from '@lic/runtime/internal/text';
import * as z from 'zod';

/** The number of features named in one list. `--json` lists all. */
export const namedFeaturesMax = 10;

/** What a change of licenses would do. */
export const previewSchema = reloadPreviewSchema.extend({
  ...timelineChangeSchema.shape,
  superseded: z.array(z.string()).optional(),
});
export type Preview = z.infer<typeof previewSchema>;

/** The first features of a list, and how many follow. */
export function listText(features: readonly string[]): string {
  const more = features.length > namedFeaturesMax ? ` and ${features.length - namedFeaturesMax} more` : '';
  return `${plain(features.slice(0, namedFeaturesMax).join(', '))}${more}`;
}

function remarkOn({ after, over, inUse, ends, inGrace, drops, replaces }: Preview['pools'][number]): string {
  if (ends === true) return style('red', inUse > 0 ? 'its grants are revoked' : 'it ends');
  if (drops !== undefined) return style('red', `no longer covers ${plain(drops.join(', '))}`);
  if (after === 0) return style('red', 'not started');
  if (over > 0) return style('yellow', `${over} over the limit`);
  if (inGrace === true) return style('yellow', 'expired, in its grace period');
  return replaces === undefined ? '' : `takes over from ${plain(replaces.join(', '))}`;
}

/** Prints what a change of licenses does: to the files, the seats over time, their holders, and the policy. */
export function showPreview(preview: Preview): void {
  showSeats(preview);
  showLostRules(preview);
}

function showLostRules({ lostRules = [], lostRuleCount = lostRules.length }: Preview): void {
  if (lostRuleCount === 0) return;
  print('');
  print(style('yellow', 'These policy rules will no longer have any effect:'));
  for (const { line, message } of lostRules) print(`  line ${line}: ${plain(message)}`);
  if (lostRuleCount > lostRules.length) print(`  and ${lostRuleCount - lostRules.length} more`);
  print('After you change the licenses, update the policy with `lic policy apply FILE`.');
}

function showSeats(preview: Preview): void {
  const { pools, holders, holdersLeftOut, added, replaced, removed, endChanges, timelines, timelinesLeftOut } = preview;
  for (const [what, list] of Object.entries({ added, replaced, removed }))
    if (list.length > 0) print(`Licenses ${what}: ${plain(list.join(', '))}`);
  for (const { features, before, after, isEarlier } of endChanges) {
    const change = plain(`Expiry moves from ${before} to ${after}`);
    print(`${isEarlier ? style('yellow', change) : change}: ${listText(features)}`);
  }
  showTimelines(timelines);
  if (timelinesLeftOut !== undefined)
    print(`Seats over time are not shown for ${plural(timelinesLeftOut, 'more feature')}.`);
  if (pools.length === 0) {
    print(`${timelines.length > 0 ? '\n' : ''}Today's seat counts do not change.`);
    return;
  }
  print('');
  printTable(
    ['FEATURE', 'VERSION', 'SEATS', 'AFTER', 'IN USE', ''],
    pools.map((pool) => [
      plain(pool.feature),
      plain(pool.version),
      String(pool.before),
      String(pool.after),
      String(pool.inUse),
      remarkOn(pool),
    ]),
  );
  for (const { feature, version, user, host, count } of holders)
    print(`  ${plain(user)}@${plain(host)} holds ${count} of ${plain(feature)} ${plain(version)}`);
  if (holdersLeftOut !== undefined) print(`  and ${plural(holdersLeftOut, 'more holder')}`);
}

/** Features that change in the same way share an entry. Permanent seats need none: the table of pools has them. */
function showTimelines(timelines: Preview['timelines']): void {
  const groups = new Map<string, { before: string; after: string; features: string[] }>();
  for (const { feature, version, before, after, hasDates } of timelines) {
    if (!hasDates) continue;
    const group = groups.get(`${before}\n${after}`) ?? { before, after, features: [] };
    groups.set(`${before}\n${after}`, group);
    group.features.push(`${feature} ${version}`);
  }
  if (groups.size > 0) print('');
  for (const { features, before, after } of groups.values()) {
    print(style('bold', listText(features)));
    print(`  before: ${plain(before)}`);
    print(`  after:  ${plain(after)}`);
  }
}
