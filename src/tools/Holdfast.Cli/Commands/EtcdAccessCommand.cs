using System.CommandLine;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Spaces;
using Holdfast.Rest.Spaces;
using Spectre.Console;
using static Holdfast.Cli.Output.Tables;

namespace Holdfast.Cli.Commands;

/// <summary><c>etcd access [NAME] [--private | --shared]</c></summary>
internal sealed class EtcdAccessCommand : EtcdCommand
{
    private static readonly Argument<string?> Chosen = new("name")
    {
        Description = "The name of the etcd keyspace [default: all keyspaces]",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<bool> Private = new("--private")
    {
        Description = "Admit only the keyspace's own users, administrators, and users whose rules name the keyspace",
    };

    private static readonly Option<bool> Shared = new("--shared") { Description = "Undo --private" };

    public EtcdAccessCommand(CliHost host)
        : base(host, "access", "Show who can read and write etcd keyspaces, or make one private")
    {
        Arguments.Add(Chosen);
        Options.Add(Private);
        Options.Add(Shared);
        Options.Add(Switches.Json);
    }

    protected override async Task RunAsync(Invocation call, KeyspaceApi keyspaces, CancellationToken cancellationToken)
    {
        (string? chosen, bool isPrivate, bool isShared) =
            (call.Flags.GetValue(Chosen), call.Flags.GetValue(Private), call.Flags.GetValue(Shared));
        if ((isPrivate && isShared) || ((isPrivate || isShared) && chosen is null))
        {
            throw new UsageException("to change the access, name one keyspace, and give either --private or --shared");
        }

        IEnumerable<string> names = chosen is null
            ? (await keyspaces.ListAsync(cancellationToken)).Keyspaces.Select(static space => space.Name)
            : [chosen];
        List<KeyspaceAccessBody> all = [];
        foreach (SpaceName space in names.Select(Parse))
        {
            all.Add(await (isPrivate || isShared
                ? keyspaces.SetPrivateAsync(space, isPrivate, cancellationToken)
                : keyspaces.ReadAccessAsync(space, cancellationToken)));
        }

        if (call.Json || all.Count == 0)
        {
            call.Say(call.Json
                ? JsonSerializer.Serialize(new AccessReport(all), KeyspaceJson.Default.AccessReport)
                : "there are no etcd keyspaces");
            return;
        }

        all.ForEach(access => Show(call, access));
    }

    private static void Show(Invocation call, KeyspaceAccessBody access)
    {
        call.Say($"the etcd keyspace '{access.Name}' is {(access.Private ? "private" : "shared")}");
        Table table = TableOf("user", "reads", "writes", "notes");
        foreach (KeyspaceUserBody user in access.Users)
        {
            string notes = user switch
            {
                { Roles: { } roles } => "roles: " + string.Join(", ", roles),
                { Administrator: true, Anonymous: true } => "administrator, needs no login",
                { Administrator: true } => "administrator",
                { Anonymous: true } => "needs no login",
                _ => "",
            };
            table.AddRow(Cell(user.Name, null), Cell(user.Read, null), Cell(user.Write, null), Cell(notes, null));
        }

        Write(ConsoleOf(call.Host.Out, call.Host.OutputIsTerminal), call.Host.Out, table);
    }
}
