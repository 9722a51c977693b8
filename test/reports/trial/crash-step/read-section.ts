/** The headings, rows and notes of a report's section on a crash, without bytes and frames. */
export function readCrashSection(page: string): string[] {
  const [section = ''] = /id="crash-step".*?<\/section>/s.exec(page) ?? [];
  const lines = section.match(/<h3>.*?<\/h3>|<p class="(?:sightings|headline|call|sequence-key).*?<\/p>/gs) ?? [];
  return lines.map((line) => line.replace(/<[^>]*>/g, ''));
}
