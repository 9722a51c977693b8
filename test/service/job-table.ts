import { openResultsDatabase } from '../../history/store/results-database.ts';
import { JobTable } from '../../service/queue/jobs.ts';
import { openServiceDatabase } from '../../service/queue/service-database.ts';

/** Simulates the database left by a killed service; `work` fills it. */
export function withJobTable<T>(directory: string, work: (jobs: JobTable) => T): T {
  openResultsDatabase(directory, 'write').close();
  const db = openServiceDatabase(directory);
  try {
    return work(new JobTable(db));
  } finally {
    db.close();
  }
}
