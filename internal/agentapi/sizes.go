package agentapi

// SizesPath is served on [BackupPort]. It lists the paths and sizes of all znodes in the format of package treesize.
const SizesPath = "/sizes"
