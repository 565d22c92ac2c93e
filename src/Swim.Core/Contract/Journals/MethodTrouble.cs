namespace Swim.Core.Contract.Journals;

/// <summary>Some runs of workflow methods need an operator. The text counts them, and names one with its cause and remedy.</summary>
internal sealed record MethodTrouble(string Text) : Notice;
