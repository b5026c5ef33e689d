import { readServerConfig, type ServerConfig } from '@lic/common/src/config/server-config.ts';
import { print } from '@lic/common/src/output/print.ts';
import { checkServer } from '../../check/check-server.ts';
import { type Finding, failed, hasErrors, printFindings } from '../../check/finding.ts';
import { otherMachineAdvice } from '../../site/other-machine.ts';

/** `lic serve --check`: reports the problems of a configuration. Exits with 2 if it can't be used. */
export async function check(options: { readonly config: string; readonly json?: boolean }): Promise<number> {
  const findings = await readServerConfig(options.config).then(
    (config) => findingsOf(options.config, config),
    (error: unknown) => {
      if (options.json !== true) throw error;
      return [failed('config', error)];
    },
  );
  const ok = !hasErrors(findings);
  if (options.json === true) print(JSON.stringify({ ok, findings }));
  else {
    printFindings(findings);
    print(`\n${options.config} ${ok ? 'can' : "can't"} be used.`);
  }
  return ok ? 0 : 2;
}

async function findingsOf(path: string, config: ServerConfig): Promise<readonly Finding[]> {
  const findings = await checkServer(config, { path });
  const mismatch = findings.find(({ code }) => code === 'HOST_ID_MISMATCH');
  const advice = mismatch && (await otherMachineAdvice(path, config));
  if (advice === undefined) return findings;
  return findings.map((one) => (one === mismatch ? { ...one, text: `${one.text} ${advice}` } : one));
}
