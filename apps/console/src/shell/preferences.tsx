import { isPaused } from '../page/pause.ts';
import { hasShortcut, setShortcut } from '../page/shortcut.ts';

/** The checkboxes below the menu. */
export function Preferences() {
  const setLive = (isLive: boolean) => {
    isPaused.value = !isLive;
  };
  return (
    <div class="preferences">
      <label class="check">
        <input type="checkbox" checked={!isPaused.value} onChange={(event) => setLive(event.currentTarget.checked)} />
        Live updates
      </label>
      <label class="check">
        <input
          type="checkbox"
          checked={hasShortcut.value}
          onChange={(event) => setShortcut(event.currentTarget.checked)}
        />
        Press / to search
      </label>
    </div>
  );
}
