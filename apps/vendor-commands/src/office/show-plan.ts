import { plain, print, printError, printTable, style } from '@lic/common/src/output/print.ts';
import type { IssuePlan } from '@lic/vendor';
import { describePlan } from '@lic/vendor/internal';

/** Prints a plan: the servers, and the products, desktops and timelines before and after. Equal timelines share a block. */
export function showPlan(plan: IssuePlan): void {
  const text = describePlan(plan, 'command');
  if (text === undefined) return;
  for (const line of [text.title, ...text.relations, '']) print(plain(line));
  const [headings = [], ...rows] = text.servers;
  const columns = headings.map((heading) => heading.toUpperCase());
  if (text.place === undefined) printTable(columns, rows);
  else print(text.place);
  for (const { subjects, before, after } of text.blocks) {
    const change = before === after ? `unchanged  ${after}` : `before  ${before}\n  after   ${after}`;
    print(`\n${style('bold', subjects.join(', '))}\n  ${before === undefined ? after : change}`);
  }
  if (text.rest !== undefined) print(`\n${text.rest}`);
  print('');
  for (const note of plan.notes) printError(`Note: ${plain(note)}`);
  for (const warning of [...(plan.cautions ?? []), ...plan.warnings])
    printError(`${style('yellow', 'Warning:', process.stderr)} ${plain(warning)}`);
}
