import { execFileAsync } from '@lic/support/children';

/** The CPU time in which a new Node process imports these modules, ms. */
export async function importCpuMs(urls: readonly string[]): Promise<number> {
  const program = `
    const before = process.cpuUsage();
    for (const url of process.argv.slice(1)) await import(url);
    const { user, system } = process.cpuUsage(before);
    console.log((user + system) / 1000);`;
  const { stdout } = await execFileAsync(process.execPath, ['--input-type=module', '-e', program, ...urls]);
  return Number(stdout);
}
