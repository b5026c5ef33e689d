import { configSchema } from '@lic/common/src/config/config-keys.ts';
import type { ServerConfigFile } from '@lic/common/src/config/server-config.ts';
import { parseYaml } from '@lic/common/src/files/parse-yaml.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { yamlProblem } from '@lic/core/internal/yaml';

/** Reads `--set key=value`, with the value in YAML: configuration keys for every server of the triad. */
export function parseOverrides(texts: readonly string[]): Partial<ServerConfigFile> {
  const keys = Object.keys(configSchema().shape);
  const entries = texts.map((text): readonly [string, unknown] => {
    const at = text.indexOf('=');
    const key = text.slice(0, at);
    if (at < 1) throw usageError(`--set ${text}: expected key=value.`);
    if (!keys.includes(key)) throw usageError(`--set ${text}: unknown key. Known keys: ${keys.join(', ')}.`);
    try {
      return [key, parseYaml(text.slice(at + 1))];
    } catch (error) {
      throw usageError(`--set ${text}: the value ${yamlProblem(error)}`);
    }
  });
  return Object.fromEntries(entries);
}
