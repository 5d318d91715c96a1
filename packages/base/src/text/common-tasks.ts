/** The commands with which the help of `crm` and `holdfast` begins. */

export const COMMON_TASKS_HELP = `Set up    crm cluster init | join        create the pair
          crm setup service | postgres   add a service, or change it
          crm cluster rehearse           prove that it fails over
Look      crm status services            what runs where, and whether it is safe
          crm status outages             what was down in the last 90 days
          crm explain NAME               why, and what to do
          crm web enable | login         open the dashboard
Operate   crm resource restart | move    restart or move a service
          crm resource sync-files        copy its settings to the other node
          crm node standby | online      before and after patching
          crm cluster backup | restore   save or restore the configuration
Try       holdfast playground            a temporary pair, without root

All commands: crm help
`;
