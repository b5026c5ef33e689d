import { checkPolicy, parsePolicy } from '@lic/core/internal/policy-text';
import type { Report } from '../report/report.ts';

const features = [{ name: 'compare', version: '1.0', count: 8 }];

/** Prints how the cost of reading a policy grows with ten times the rules. Quadratic work would cost 100 times as much. */
export function measurePolicyGrowth(report: Report): void {
  const [fewMs, manyMs] = [leastCpuMs(1_000), leastCpuMs(10_000)];
  report.note(
    `policy       CPU time to parse and check 1 000 rules ${fewMs.toFixed(0)} ms   10 000 rules ${manyMs.toFixed(0)} ms   ×${(manyMs / fewMs).toFixed(1)}`,
  );
}

/** The least of three runs, since the first one also compiles the code. */
function leastCpuMs(rules: number): number {
  const users = Array.from({ length: 0.9 * rules }, (_, at) => `{user: u${at}, count: ${(at % 5) + 1}}`);
  const ranges = Array.from(
    { length: 0.1 * rules },
    (_, at) => `{address: 10.${at % 250}.${Math.floor(at / 250)}.0/24, count: 1}`,
  );
  const max = (list: readonly string[]): string[] => ['    max:', ...list.map((rule) => `    - ${rule}`)];
  const text = ['policy: 1', 'features:', '  compare:', ...max(users), "  '*':", ...max(ranges)].join('\n');
  const cpuMs = (): number => {
    const before = process.cpuUsage();
    const issues = checkPolicy(parsePolicy(text), features);
    if (issues.length > 0) throw new Error(JSON.stringify(issues.slice(0, 5)));
    return process.cpuUsage(before).user / 1_000;
  };
  return Math.min(cpuMs(), cpuMs(), cpuMs());
}
