export { runCrm } from './run-crm.ts';
export { timelineCloseUp } from './commands/history/timeline/details.ts';
export { timelinePage, type TimelineTable } from './commands/history/timeline/page.ts';
export {
  type Timeline,
  timelineClock,
  type TimelineLane,
} from './commands/history/timeline/states.ts';
export { type EmbeddedCaller, openEmbeddedShell, runEmbeddedCommand } from './embedded.ts';
export { readTimeline } from './commands/history/timeline/command.ts';
export { timelineDrawing } from './commands/history/timeline/drawing.ts';
export { findStatusProblems } from './commands/status/problems.ts';
