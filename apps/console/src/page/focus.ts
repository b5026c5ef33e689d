/**
 * A browser drops the focus when its element is removed or hidden, and a screen reader then starts again at the top.
 * That happens to the rows of live lists, to the menu, and to the button that opened a dialog. This moves the focus to
 * the nearest place that is left.
 */
export function keepFocus(): void {
  let focused: HTMLElement | undefined;
  let fallbacks: readonly (HTMLElement | null | undefined)[] = [];
  addEventListener('focusin', ({ target }) => {
    if (!(target instanceof HTMLElement)) return;
    focused = target;
    if (target.closest('dialog') === null) fallbacks = placesAround(target);
  });
  const restore = () => {
    if (focused === undefined || focused.checkVisibility()) return;
    const dialog = document.querySelector<HTMLElement>('dialog[open]');
    const place = [dialog, ...fallbacks, document.querySelector('h1')].find((one) => one?.checkVisibility());
    place?.focus({ preventScroll: true });
    // Only a keyboard user needs to see where the focus went.
    if (place?.matches(':focus-visible')) place.scrollIntoView({ block: 'nearest' });
  };
  new MutationObserver(restore).observe(document.body, {
    subtree: true,
    childList: true,
    attributeFilter: ['class', 'open'],
  });
}

/** The nearest comes first. */
function placesAround(element: HTMLElement): readonly (HTMLElement | null | undefined)[] {
  const isInMenu = element.closest('.drawer, .account') !== null;
  return [
    element,
    element.closest('table'),
    element.closest('.tab-panel')?.previousElementSibling?.querySelector<HTMLElement>('[aria-selected=true]'),
    element.closest('section')?.querySelector('h2'),
    isInMenu ? document.querySelector<HTMLElement>('.menu-button') : null,
  ];
}
