namespace Recipes;

/// <summary>The application around a workflow method.</summary>
internal interface IRecipe
{
    /// <summary>Registers the method and its handlers.</summary>
    void AddTo(SwimBuilder swim);

    /// <summary>Starts a run, and plays its user.</summary>
    Task RunAsync(SwimClient swim, Outside outside);
}
