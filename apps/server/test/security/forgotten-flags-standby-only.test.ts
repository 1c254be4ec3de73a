import { describeForgottenFlags } from './forgotten-flags.js';

describeForgottenFlags('standby-only');
