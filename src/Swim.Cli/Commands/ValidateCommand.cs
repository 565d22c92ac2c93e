using System.CommandLine;
using Swim.Cli.Output;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim validate</c>, which has the connected node check a workflow document and prints every problem.</summary>
internal static class ValidateCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command(
            "validate", "Checks a workflow document without storing it. Prints a line for each error; exit code 2 if there are any.");
        var document = new DocumentFile(command);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            var request = new ValidateWorkflowRequest
            {
                Format = document.Format(parsed),
                Document = await document.ReadAsync(parsed, run.Terminal, deadline).ConfigureAwait(false),
            };
            request.Documents.Add(await document.ReadIncludedAsync(parsed, request.Document, deadline).ConfigureAwait(false));
            var response = await run.WaitForReplyAsync(run.Client.ValidateAsync(request, deadline)).ConfigureAwait(false);
            run.Print(response, (writer, result) => Write(writer, document.Name(parsed), request.Document, result, run.Terminal.OutScreen));
            return response.Valid ? ExitCode.Ok : ExitCode.BadInput;
        }, cancel));
        return command;
    }

    // Problems use the file:line:column format of compilers, so that editors can jump to them. An interactive terminal also gets an excerpt
    // of the source.
    private static void Write(TextWriter writer, string file, string document, ValidateWorkflowResponse response, Screen? screen)
    {
        foreach (var problem in response.Problems)
        {
            writer.WriteLine(Printable.Line(problem.Line == 0
                ? $"{file}: {problem.Message}"
                : $"{file}:{problem.Line}:{problem.Column}: {problem.Message}"));
            if (screen is null) continue;
            foreach (var line in SourceExcerpt.Of(document, problem.Line, problem.Column, screen.Size().Columns)) writer.WriteLine(line);
        }

        foreach (var warning in response.Warnings) writer.WriteLine(Printable.Line($"{file}: warning: {warning}"));
        if (response.Valid)
            writer.WriteLine(Printable.Line($"{file}: valid: {response.Name}, tasks {response.Tasks}, layers {response.Layers}"));
    }
}
