export {
  type Analysis,
  analyze,
  findRow,
  type Plan,
  planAnalysis,
  type Progress,
  runRow,
} from './analyze.ts';
export { type DesignInput, readDesign } from './design/design.ts';
export { analysisJson, storyJson } from './report/json.ts';
export { formatAnalysis, formatStory, formatWiring } from './report/text.ts';
