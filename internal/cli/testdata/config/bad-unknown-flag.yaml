flags: {colour: never}
