import { ed25519Scheme, parseJson, type Statement } from '@lic/core';
import {
  decodeBase64url,
  licenseLimits,
  statementLimits,
  statementSchema,
  statementSignedBytes,
} from '@lic/core/internal';
import { errorMessage, LicError } from '@lic/interfaces';
import { plain } from '@lic/runtime/internal/text';
import { checkInput } from '../input/check-input.ts';

const schema = statementSchema();

/**
 * Parses a statement, and verifies its signature with the key that it names. Whose key that is remains to be checked.
 *
 * @param subject Begins the message of an error.
 * @throws `STATEMENT_INVALID` or `STATEMENT_SIGNATURE`.
 */
export async function readStatement(text: string | Uint8Array, subject: string): Promise<Statement> {
  let value: unknown;
  try {
    value = parseJson(text, { textBytesMax: statementLimits.bytesMax, depthMax: licenseLimits.depthMax });
  } catch (cause) {
    throw new LicError('STATEMENT_INVALID', `${subject} can't be accepted: ${plain(errorMessage(cause))}`, { cause });
  }
  const statement = checkInput(schema, value, { code: 'STATEMENT_INVALID', subject });
  const signature = decodeBase64url(statement.signature);
  const bytes = statementSignedBytes(statement);
  if (signature !== null && (await ed25519Scheme.verify(statement.key, bytes, signature))) return statement;
  throw new LicError('STATEMENT_SIGNATURE', `${subject} was changed after it was signed. Ask for a new one.`);
}
