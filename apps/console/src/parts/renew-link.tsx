import { connection } from '../page/connection.ts';
import type { Parent } from './blocks.tsx';

/** Where a hosted customer renews and buys more. Undefined unless the vendor's catalog names a web page. */
export function renewUrl(): string | undefined {
  const url = connection.hosted.value?.renewUrl;
  return url !== undefined && /^https?:\/\//.test(url) ? url : undefined;
}

/** Opens the vendor's page in another tab, if there is one. Its host would learn the customer's label from a referrer. */
export function RenewLink({ children }: Parent) {
  const url = renewUrl();
  if (url === undefined) return null;
  return (
    <a href={url} target="_blank" rel="noreferrer">
      {children}
    </a>
  );
}
