import { parseYaml as parse } from '@lic/core/yaml';
import { isLicError, LicError } from '@lic/interfaces';

const lineWithSecret = /^[^#\n]*(?:webhook|password|secret|tokenFile|PRIVATE KEY)/im;

/** Parses hand-edited YAML that may contain secrets. Throws `YAML_INVALID` or `NUMBER_AMBIGUOUS`. */
export function parseYaml(text: string): unknown {
  try {
    return parse(text);
  } catch (error) {
    if (!isLicError(error, 'YAML_INVALID') || !lineWithSecret.test(text)) throw error;
    // The parser quotes the lines around the fault, which may have a secret, such as a webhook's URL.
    throw new LicError('YAML_INVALID', withoutUrlSecrets(error.message.replace(/:?\n.*/s, '')));
  }
}

/** Cuts each HTTP URL in a text down to its scheme. */
export function withoutUrlSecrets(text: string): string {
  return text.replaceAll(/(https?:\/\/)\S+/gi, '$1…');
}
