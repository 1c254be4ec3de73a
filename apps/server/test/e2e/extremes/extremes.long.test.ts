import { sized } from '@understudy/testbed';
import { describeCampaign } from './campaign.js';

// With the other sets, these keys take nine tenths of the memory that the state may have.
describeCampaign({ seeds: sized({ smallest: 2, full: 20 }), smallKeys: 1_050_000 });
