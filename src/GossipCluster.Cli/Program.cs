using GossipCluster.Cli;

StandardStreams.UseUnicode();
return await GossipCommand.RunAsync(args);
