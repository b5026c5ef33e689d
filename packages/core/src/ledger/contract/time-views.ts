/**
 * Why servers follow a step of their clocks. `start`: they started with these clocks, so the step is provisional at
 * first. `agreed`: running servers have agreed for ten minutes. `accepted`: an administrator has accepted it.
 */
export const clockSteps = ['start', 'agreed', 'accepted'] as const;
export type ClockStep = (typeof clockSteps)[number];

/** The steps of license time. Before ledger version 16 there are none. */
export interface TimeStepsView {
  /** How often license time was set back, including the undoing of provisional steps. */
  readonly resets: number;
  /** The earliest time to which a reset may go. Null if there is no step to undo. */
  readonly resetFloorMs: number | null;
  /** The license time that it would be without the steps since forming, or since the raise. Null if there are none. */
  readonly withoutStepsMs: number | null;
  /** The steps that the leader may still undo automatically, taken together. */
  readonly provisional: {
    /** License time before the first of them. */
    readonly fromMs: number;
    /** Their total length. */
    readonly stepMs: number;
    /** The license time at which the last of them becomes final. */
    readonly untilMs: number;
  } | null;
}

/** What a reset of license time would do. */
export interface TimeResetPreview {
  /** License time now. */
  readonly fromMs: number;
  /** License time afterwards. It is later than the requested time if the steps don't reach back that far. */
  readonly toMs: number;
  /** The earliest step that would be undone. */
  readonly step: { readonly fromMs: number; readonly toMs: number };
  /** The number of ended borrows that would count again. */
  readonly borrows: number;
}
