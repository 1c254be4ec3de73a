// The entry of the page. The tokens come first, so that the styles of views can build on them.
import './ui/tokens.css';
import './ui/base.css';
import { render } from 'preact';
import { connect } from './session/session.js';
import { App } from './shell/app.js';

render(<App />, document.body);
void connect();
