import { useRef } from 'preact/hooks';
import { offerFiles } from '../page/dropped-files.ts';

/** Lets the user choose license files, and leads to their preview. */
export function UploadButton({ text, look }: { readonly text: string; readonly look?: 'small' }) {
  const input = useRef<HTMLInputElement>(null);
  const choose = ({ currentTarget }: { readonly currentTarget: HTMLInputElement }) => {
    offerFiles([...(currentTarget.files ?? [])]);
    // Otherwise the same file could not be chosen again.
    currentTarget.value = '';
  };
  return (
    <>
      <button type="button" class={look} onClick={() => input.current?.click()}>
        {text}
      </button>
      <input ref={input} type="file" multiple hidden onChange={choose} />
    </>
  );
}
