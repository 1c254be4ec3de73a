import { describeForgottenFlags } from './forgotten-flags.js';

describeForgottenFlags('learner');
