#!/usr/bin/env node
import '../dist/program/launch.js';
