package agentapi

// SizesPath, on [BackupPort], lists the paths and sizes of all znodes in the format of package treesize.
const SizesPath = "/sizes"
