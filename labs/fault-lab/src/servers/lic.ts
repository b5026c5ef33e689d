/** The `lic` command as one program, for bundles that have a bug planted in them. */
import { run } from '@lic/command/src/main.ts';

process.exitCode = await run(process.argv.slice(2));
