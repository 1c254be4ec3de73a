import { describeCampaign } from './campaign.js';

describeCampaign({ seeds: 1, smallKeys: 200_000 });
