flags: {allow-render: true}
