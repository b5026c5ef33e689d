import { parseYaml as parse } from '@lic/core/internal/yaml';
import { isLicError, LicError } from '@lic/interfaces';

const lineWithSecret = /^[^#\n]*(?:webhook|password|secret|tokenFile|PRIVATE KEY)/im;

/** Parses hand-edited YAML that may contain secrets. Throws `YAML_INVALID` or `NUMBER_AMBIGUOUS`. */
export function parseYaml(text: string): unknown {
  const hasSecrets = lineWithSecret.test(text);
  try {
    return parse(text, { hasSecrets });
  } catch (error) {
    if (!isLicError(error, 'YAML_INVALID') || !hasSecrets) throw error;
    // Some messages of the parser include a value, such as a webhook's URL.
    throw new LicError('YAML_INVALID', withoutUrlSecrets(error.message));
  }
}

/** Cuts each HTTP URL in a text down to its scheme. */
export function withoutUrlSecrets(text: string): string {
  return text.replaceAll(/(https?:\/\/)\S+/gi, '$1…');
}
