// @generated from 5401bd1a by tests/public_api/generator/pin.py. Do not edit.

mod faultline_guest;
mod indirect;
mod models;
mod paths;
mod replay;
mod scenarios;
mod sim;
