# ask.rb STATEMENT - prints its value, by ActiveRecord
require "active_record"

ActiveRecord::Base.establish_connection(ENV.fetch("DATABASE_URL"))
puts ActiveRecord::Base.connection.select_value(ARGV[0])
