namespace Swim.Application.Tests.RealNodes;

/// <summary>Tests that observe or change what all nodes of the process share, and so run alone.</summary>
[CollectionDefinition(nameof(WholeProcess), DisableParallelization = true)]
public sealed class WholeProcess;
