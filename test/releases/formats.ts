import { FORMAT as FORMAT_1 } from './format-1/commands.ts';
import { FORMAT as FORMAT_2 } from './format-2/commands.ts';
import { FORMAT as FORMAT_3 } from './format-3/commands.ts';
import { FORMAT as FORMAT_4 } from './format-4/commands.ts';
import { FORMAT as FORMAT_5 } from './format-5/commands.ts';
import { FORMAT as FORMAT_6 } from './format-6/commands.ts';
import { FORMAT as FORMAT_6_MORE } from './format-6-more/commands.ts';
import { FORMAT as FORMAT_7 } from './format-7/commands.ts';
import { FORMAT as FORMAT_7_MORE } from './format-7-more/commands.ts';
import { FORMAT as FORMAT_8 } from './format-8/commands.ts';
import { FORMAT as FORMAT_8_MORE } from './format-8-more/commands.ts';
import { FORMAT as FORMAT_9 } from './format-9/commands.ts';
import { FORMAT as FORMAT_10 } from './format-10/commands.ts';

export const FORMATS = {
  FORMAT_1,
  FORMAT_2,
  FORMAT_3,
  FORMAT_4,
  FORMAT_5,
  FORMAT_6,
  FORMAT_6_MORE,
  FORMAT_7,
  FORMAT_7_MORE,
  FORMAT_8,
  FORMAT_8_MORE,
  FORMAT_9,
  FORMAT_10,
};
