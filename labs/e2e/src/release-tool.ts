import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';

/** Calls a function of tooling/release, which an app may not import. */
export async function callReleaseTool<Result>(
  module: string,
  name: string,
  ...args: readonly unknown[]
): Promise<Result> {
  const script = `const { ${name} } = await import('./tooling/release/${module}.mjs');
    console.log(JSON.stringify(await ${name}(...${JSON.stringify(args)})))`;
  return JSON.parse(await outputOf([process.execPath, '--input-type=module', '-e', script], inRepository('.')));
}
