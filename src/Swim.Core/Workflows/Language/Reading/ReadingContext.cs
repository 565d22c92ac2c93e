namespace Swim.Core.Workflows;

/// <summary>
/// The state that all readers share while one workflow document is validated: the options, the errors so far, the variables in scope, and
/// the format that the document needs. A document that is included with <c>run</c> gets its own context.
/// </summary>
internal sealed class ReadingContext(ReaderOptions options)
{
    private readonly List<DocumentError> _errors = [];

    private int _suggestionCount;

    public ReaderOptions Options { get; } = options;

    /// <summary>
    /// The shapes of the values that references can point into. It is null for a stored document, whose references were already validated.
    /// </summary>
    public KnownValues? Known { get; set; }

    public Scope Scope { get; private set; }

    /// <summary>The limit on the work of reading, which is shared with included documents.</summary>
    public ReadingBudget Budget { get; init; } = new();

    /// <summary>The number of child workflows that enclose the part being read.</summary>
    public int Depth { get; set; }

    /// <summary>The dependencies between stages, or null if the document has no <c>stages</c>.</summary>
    public StageDependencies? Stages { get; set; }

    public bool HasStages => Stages is not null;

    /// <summary>The document's path relative to the submitted document. It is empty for the submitted document itself.</summary>
    public string File { get; init; } = "";

    /// <summary>The context of the document that includes this one, or null for the submitted document.</summary>
    public ReadingContext? Caller { get; init; }

    /// <summary>Returns true if this context or a caller is already reading that included file, which would be a cycle.</summary>
    public bool IsReading(string file) => Caller is not null && (File == file || Caller.IsReading(file));

    /// <summary>The consistency of the submitted document, which its children share.</summary>
    public WorkflowConsistency Consistency { get; set; }

    /// <summary>Calls <c>read</c> with additional scope flags, and restores the scope afterward.</summary>
    public T WithScope<T>(Scope additional, Func<T> read)
    {
        var outer = Scope;
        Scope |= additional;
        var value = read();
        Scope = outer;
        return value;
    }

    public IReadOnlyList<DocumentError> Errors => _errors;

    /// <summary>The <see cref="DocumentFormat"/> that the document needs, based on what has been read so far.</summary>
    public int Format { get; private set; }

    /// <summary>Records that the document uses a feature of the given <see cref="DocumentFormat"/>.</summary>
    public void RequireFormat(int format) => Format = Math.Max(Format, format);

    /// <summary>True if no further error would be kept, so that readers can stop early.</summary>
    public bool ShouldStop => _errors.Count >= Options.ErrorsMax || (Budget.IsExhausted && _errors.Count > 0);

    /// <summary>
    /// Returns true if another search for a similar name is allowed. The number of searches is limited to the number of errors that are
    /// kept.
    /// </summary>
    public bool MaySuggest() => ++_suggestionCount <= Options.ErrorsMax;

    /// <summary>
    /// Returns true if there is budget left. Otherwise, reports that the document is too expensive to read, and returns false.
    /// </summary>
    public bool CheckBudget(LocatedNode location)
    {
        if (!Budget.IsExhausted) return true;
        Report(DocumentErrorCode.ResourceExhausted, location,
            "The document repeats too much: long 'defaults' for very many tasks, or long texts full of '${{'. Shorten those, or split it.");
        return false;
    }

    public void Invalid(LocatedNode location, Wording message) => Report(DocumentErrorCode.InvalidArgument, location, message);

    /// <summary>Reports an error whose message already ends with "Did you mean" and the <paramref name="suggestion"/>.</summary>
    public void Invalid(LocatedNode location, string message, string suggestion) =>
        Report(new DocumentError(DocumentErrorCode.InvalidArgument, message, location.Line, location.Column, location.Path)
        {
            Suggestion = suggestion,
        });

    /// <summary>Reports a feature that this version doesn't implement. <paramref name="instead"/> says what to write instead.</summary>
    public void Unimplemented(LocatedNode location, string what, string instead) =>
        Report(DocumentErrorCode.Unimplemented, location, $"{what} is not supported by this version: {instead}.");

    public void Report(string code, LocatedNode location, Wording message) =>
        Report(new DocumentError(code, message.ToString(), location.Line, location.Column, location.Path) { Suggestion = message.Meant });

    // Duplicates are dropped, because an error in the defaults is found again for each task.
    public void Report(DocumentError error)
    {
        if (!ShouldStop && !_errors.Contains(error)) _errors.Add(error);
    }
}

/// <summary>A value in a document, with the JSON path, line and column to report if it has an error.</summary>
internal readonly record struct LocatedNode(DocumentNode Node, string Path, int Line, int Column)
{
    public LocatedNode(DocumentNode node, string path)
        : this(node, path, node.Line, node.Column)
    {
    }

    public DocumentKind Kind => Node.Kind;

    public LocatedNode Item(int index) => new(Node.Items[index], $"{Path}[{index}]");

    public LocatedNode Member(DocumentMember member) => new(member.Value, Path + DocumentPath.Member(member.Name));

    /// <summary>Returns a member's value, but with the line and column of the member's name.</summary>
    public LocatedNode NameOf(DocumentMember member) =>
        new(member.Value, Path + DocumentPath.Member(member.Name), member.Line, member.Column);
}
