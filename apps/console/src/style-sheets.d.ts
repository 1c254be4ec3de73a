// Style sheets are imported for their effect: the bundler joins them into one.
declare module '*.css';
